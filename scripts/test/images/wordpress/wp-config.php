<?php
// Each request reads the variables, so a deploy changes a setting although this file stays in the volume.
function container_setting($name, $default)
{
    $file = getenv("WORDPRESS_{$name}_FILE");
    if ($file) {
        return rtrim(file_get_contents($file), "\r\n");
    }
    $value = getenv("WORDPRESS_$name");
    return $value === false ? $default : $value;
}

$database = ['HOST' => 'mysql', 'NAME' => 'wordpress', 'USER' => '', 'PASSWORD' => '', 'CHARSET' => 'utf8mb4', 'COLLATE' => ''];
foreach ($database as $key => $default) {
    define("DB_$key", container_setting("DB_$key", $default));
}
$table_prefix = container_setting('TABLE_PREFIX', 'wp_');

// The entrypoint draws the seed once for each site, so logins outlast the container.
foreach (['AUTH', 'SECURE_AUTH', 'LOGGED_IN', 'NONCE'] as $use) {
    foreach (["{$use}_KEY", "{$use}_SALT"] as $key) {
        define($key, container_setting($key, hash_hmac('sha256', $key, '@SEED@')));
    }
}

// A proxy in front has ended TLS.
if (str_contains($_SERVER['HTTP_X_FORWARDED_PROTO'] ?? '', 'https')) {
    $_SERVER['HTTPS'] = 'on';
}

define('WP_DEBUG', (bool) container_setting('DEBUG', ''));
eval(container_setting('CONFIG_EXTRA', ''));

// Debian's installer reads these two.
$upload_path = $upload_url_path = '';

// A test calls no other site.
defined('WP_HTTP_BLOCK_EXTERNAL') || define('WP_HTTP_BLOCK_EXTERNAL', true);

defined('ABSPATH') || define('ABSPATH', __DIR__ . '/');
require_once ABSPATH . 'wp-settings.php';
