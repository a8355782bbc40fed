FROM php:8.5-cli
RUN docker-php-ext-install pdo_mysql
WORKDIR /app
COPY *.php ./
USER www-data
CMD ["php", "-S", "0.0.0.0:8080"]
