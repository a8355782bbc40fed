<?php
// A visitor who signs the guestbook every two seconds, and checks that it still has every entry that it has accepted.

if (PHP_SAPI !== 'cli') {
    http_response_code(404);
    exit;
}

$accepted = [];
for ($visit = 1; ; $visit++) {
    sleep(2);
    $message = "Visit $visit";
    $context = stream_context_create(['http' => [
        'method' => 'POST',
        'header' => 'Content-Type: application/x-www-form-urlencoded',
        'content' => http_build_query(['message' => $message]),
        'timeout' => 3,
    ]]);
    $page = @file_get_contents('http://guestbook/', context: $context);
    if ($page === false || !str_contains($page, '</ol>')) {
        echo "$message has failed\n";
        continue;
    }
    $accepted[] = $message;
    preg_match_all('#<li>(.*)</li>#', $page, $listed);
    foreach (array_diff($accepted, $listed[1]) as $lost) {
        echo "LOST: $lost\n";
    }
    $accepted = array_intersect($accepted, $listed[1]);
    echo 'The guestbook has my ', count($accepted), " entries\n";
}
