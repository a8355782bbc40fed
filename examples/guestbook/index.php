<?php
// The guestbook. It lists all entries, and a POST adds one first.

try {
    $db = new PDO('mysql:host=mariadb;dbname=guestbook', 'guestbook', getenv('DB_PASSWORD'), [PDO::ATTR_TIMEOUT => 2]);
    $db->exec('CREATE TABLE IF NOT EXISTS entries (id SERIAL PRIMARY KEY, message TEXT NOT NULL)');
    if ($_SERVER['REQUEST_METHOD'] === 'POST') {
        $db->prepare('INSERT INTO entries (message) VALUES (?)')->execute([$_POST['message'] ?? '']);
    }
    $messages = $db->query('SELECT message FROM entries ORDER BY id')->fetchAll(PDO::FETCH_COLUMN);
} catch (PDOException $error) {
    error_log($error->getMessage());
    http_response_code(503);
    exit("The guestbook is closed. Please try again later.\n");
}
?>
<!doctype html>
<title>Guestbook</title>
<form method="post"><input name="message" aria-label="Message" required> <button>Sign</button></form>
<ol>
<?php foreach ($messages as $message): ?>
<li><?= htmlspecialchars($message) ?></li>
<?php endforeach ?>
</ol>
