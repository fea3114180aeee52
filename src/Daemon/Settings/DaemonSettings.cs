using System.Collections.Immutable;
using System.Globalization;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Security;
using Orchestrator.Shared.Validation;

namespace Orchestrator.Daemon.Settings;

/// <summary>All settings of the daemon. Flags and keys have Docker's names where they mean the same.</summary>
public static class DaemonSettings
{
    public static ImmutableArray<DaemonSetting> All { get; } =
    [
        new("--data-root", "data-root", SettingKind.Text, $"Root directory of persistent state (default {DaemonOptions.DefaultDataRoot})",
            (o, v) => o with { DataRoot = v[0] })
        {
            HelpName = "path",
        },
        new("--exec-root", "exec-root", SettingKind.Text,
            $"Root directory of sockets and other state that does not survive a reboot (default {DaemonOptions.DefaultExecRoot})",
            (o, v) => o with { ExecRoot = v[0] })
        {
            HelpName = "path",
        },
        new("--host", "hosts", SettingKind.List,
            "Daemon socket(s) to listen on, unix://PATH or tcp://ADDRESS:PORT (default: orch.sock in the exec root)",
            (o, v) => o with { Hosts = v })
        {
            Alias = "-H", HelpName = "list",
        },
        new("--group", "group", SettingKind.Text, "Group for the unix socket (default: docker and orch, where they exist)",
            (o, v) => o with { Group = v[0] }),
        new("--tlsverify", "tlsverify", SettingKind.Switch, "Use TLS and verify the certificates of clients (required for TCP)",
            (o, v) => o with { TlsVerify = IsOn(v) }),
        new(TlsFiles.AuthorityFlag, "tlscacert", SettingKind.Text, "Trust certs signed only by this CA",
            (o, v) => o with { TlsAuthority = v[0] })
        {
            HelpName = "file",
        },
        new(TlsFiles.CertificateFlag, "tlscert", SettingKind.Text, "Path to TLS certificate file",
            (o, v) => o with { TlsCertificate = v[0] })
        {
            HelpName = "file",
        },
        new(TlsFiles.KeyFlag, "tlskey", SettingKind.Text, "Path to TLS key file", (o, v) => o with { TlsKey = v[0] }) { HelpName = "file" },
        new("--journal", "journal", SettingKind.Text, "Database for a manager's journal: postgres://USER@HOST/DATABASE or mysql://USER@HOST/DATABASE (default: SQLite below the data root)", (o, v) => o with { Journal = v[0] })
        {
            HelpName = "uri",
        },
        new("--cgroup-parent", "cgroup-parent", SettingKind.Text, "Set parent cgroup for all containers",
            (o, v) => o with { CgroupParent = v[0] }),
        new("--default-addr-pool", "swarm-default-addr-pools", SettingKind.Pools,
            "Default address pools for the networks of a cluster that is initialized on this node (base=10.0.0.0/8,size=24)",
            (o, v) => o with { DefaultAddressPools = v })
        {
            HelpName = "pool",
        },
        new("--swarm-default-advertise-addr", ClusterEndpoints.DefaultAdvertiseKey, SettingKind.Text,
            "Address or interface that swarm init, join and restore advertise without --advertise-addr",
            (o, v) => o with { DefaultAdvertiseAddress = v[0] })
        {
            HelpName = "ip|interface", IsLenient = true,
        },
        new("--default-address-pool", "default-address-pools", SettingKind.Pools,
            "Default address pools for node specific local networks (base=172.30.0.0/16,size=24)",
            (o, v) => o with { LocalAddressPools = v })
        {
            HelpName = "pool",
        },
        new("--ip", "ip", SettingKind.Text, "Default host IP for the published ports of containers and services (default 0.0.0.0)",
            (o, v) => o with { Ip = v[0] })
        {
            HelpName = "ip",
        },
        .. DefaultNetworkOptions.Settings,
        new("--icc", "icc", SettingKind.Switch, "Let the containers of the default network reach each other (default true)",
            (o, v) => o with { DefaultBridge = o.DefaultBridge with { Isolated = !IsOn(v) } }),
        new("--ip-masq", "ip-masq", SettingKind.Switch, "Enable IP masquerading for the default network (default true)",
            (o, v) => o with { DefaultBridge = o.DefaultBridge with { KeepsSources = !IsOn(v) } }),
        new("--log-level", "log-level", SettingKind.Text, "Set the logging level (debug, info, warn, error, fatal)",
            (o, v) => o with { LogLevel = v[0] })
        {
            Alias = "-l", IsLive = true,
        },
        new("--log-format", "log-format", SettingKind.Text, "Set the logging format (text, json)", (o, v) => o with { LogFormat = v[0] }),
        new("--debug", "debug", SettingKind.Switch, "Enable debug mode", (o, v) => o with { Debug = IsOn(v) })
        {
            Alias = "-D", IsLive = true,
        },
        new("--label", "labels", SettingKind.List, "Set key=value labels to the daemon", (o, v) => o with { Labels = v })
        {
            HelpName = "list", IsLive = true,
        },
        new("--userns-remap", "userns-remap", SettingKind.Text,
            "User and group whose subordinate ids containers use (default, user[:group] or uid[:gid])",
            (o, v) => o with { UsernsRemap = v[0].Length > 0 ? v[0] : null }),
        new("--log-driver", "log-driver", SettingKind.Text,
            $"Default driver for container logs: {string.Join(", ", LogOptions.Drivers)} (default {LogOptions.JsonFile})",
            (o, v) => o with { LogDriver = v[0] }),
        new("--log-opt", "log-opts", SettingKind.Pairs, "Default log driver options for containers", (o, v) => o with { LogOpts = v })
        {
            HelpName = "list",
        },
        new("--dns", "dns", SettingKind.List, "DNS server to use", (o, v) => o with { Defaults = o.Defaults with { Dns = v } })
        {
            HelpName = "list",
        },
        new("--dns-opt", "dns-opts", SettingKind.List, "DNS options to use",
            (o, v) => o with { Defaults = o.Defaults with { DnsOptions = v } })
        {
            HelpName = "list",
        },
        new("--dns-search", "dns-search", SettingKind.List, "DNS search domains to use",
            (o, v) => o with { Defaults = o.Defaults with { DnsSearch = v } })
        {
            HelpName = "list",
        },
        .. ContainerOptions.Settings,
        new("--init", "init", SettingKind.Switch, "Run an init in the container to forward signals and reap processes",
            (o, v) => o with { Defaults = o.Defaults with { Init = IsOn(v) } }),
        new("--no-new-privileges", "no-new-privileges", SettingKind.Switch, "Set no-new-privileges by default for new containers",
            (o, v) => o with { Defaults = o.Defaults with { NoNewPrivileges = IsOn(v) } }),
        new("--default-ulimit", "default-ulimits", SettingKind.Ulimits, "Default ulimits for containers",
            (o, v) => o with { DefaultUlimits = v })
        {
            HelpName = "ulimit",
        },
        new("--insecure-registry", "insecure-registries", SettingKind.List,
            "Allow plain HTTP and untrusted certificates for this registry (host[:port] or a CIDR)",
            (o, v) => o with { InsecureRegistries = v })
        {
            HelpName = "list", IsLive = true,
        },
        new("--registry-mirror", "registry-mirrors", SettingKind.List, "Preferred mirror of Docker Hub",
            (o, v) => o with { RegistryMirrors = v })
        {
            HelpName = "list", IsLive = true,
        },
        new("--metrics-addr", "metrics-addr", SettingKind.Text,
            "Address and port to serve /metrics, /healthz and /readyz on, without TLS (such as 127.0.0.1:9323)",
            (o, v) => o with { MetricsAddress = v[0] })
        {
            HelpName = "address",
        },
        new(OtlpVariables.Flag, "otlp-endpoint", SettingKind.Text,
            "OpenTelemetry collector to send metrics to by OTLP over HTTP (such as http://127.0.0.1:4318)",
            (o, v) => o with { OtlpEndpoint = v[0] })
        {
            HelpName = "url",
        },
        new("--max-concurrent-downloads", "max-concurrent-downloads", SettingKind.Integer, "Set the max concurrent downloads (default 3)",
            (o, v) => o with { MaxDownloads = Number(v) })
        {
            HelpName = "int", IsLive = true,
        },
        new("--max-concurrent-uploads", "max-concurrent-uploads", SettingKind.Integer,
            "Set the max concurrent uploads for each push (default 5)", (o, v) => o with { MaxUploads = Number(v) })
        {
            HelpName = "int", IsLive = true,
        },
        new("--max-download-attempts", "max-download-attempts", SettingKind.Integer,
            "Set the max download attempts for each pull (default 5)", (o, v) => o with { DownloadAttempts = Number(v) })
        {
            HelpName = "int", IsLive = true,
        },
        .. BuildCacheOptions.Settings,
        new("--builder-network-host", "builder.entitlements.network-host", SettingKind.Switch,
            "Let builds ask for the host's network (default true)",
            (o, v) => o with { Defaults = o.Defaults with { AllowsHostNetworkBuilds = IsOn(v) } }),
        new("--builder-security-insecure", "builder.entitlements.security-insecure", SettingKind.Switch,
            "Let builds ask for privileged steps (default true)",
            (o, v) => o with { Defaults = o.Defaults with { AllowsInsecureBuilds = IsOn(v) } }),
        .. CleanupOptions.Settings,
        .. TaskLogOptions.Settings,
        .. DeviceOptions.Settings,
        new("--backup-to", "backup-to", SettingKind.Text, "While this node is a manager, back the cluster up into this directory",
            (o, v) => o with { BackupTo = v[0] })
        {
            HelpName = "path",
        },
        new("--backup-every", "backup-every", SettingKind.Duration, "Time between two backups (default 6h)",
            (o, v) => o with { BackupEvery = GoDuration.Parse(v[0]) })
        {
            HelpName = "duration",
        },
        new("--backup-keep", "backup-keep", SettingKind.Integer, "Number of backups to keep (default 10)",
            (o, v) => o with { BackupKeep = Number(v) })
        {
            HelpName = "int",
        },
        new("--backup-passphrase-file", "backup-passphrase-file", SettingKind.Text, "File with the passphrase that encrypts the backups",
            (o, v) => o with { BackupPassphraseFile = v[0] })
        {
            HelpName = "file",
        },
        new("--backup-key", "backup-key", SettingKind.Text, "Public key that encrypts the backups: only its private key decrypts them",
            (o, v) => o with { BackupKey = v[0] })
        {
            HelpName = "pem-file",
        },
        new("--http-proxy", "proxies.http-proxy", SettingKind.Text, "HTTP proxy URL to use for outgoing traffic",
            (o, v) => o with { HttpProxy = v[0] }),
        new("--https-proxy", "proxies.https-proxy", SettingKind.Text, "HTTPS proxy URL to use for outgoing traffic",
            (o, v) => o with { HttpsProxy = v[0] }),
        new("--no-proxy", "proxies.no-proxy", SettingKind.Text,
            "Comma-separated list of hosts or IP addresses for which the proxy is skipped", (o, v) => o with { NoProxy = v[0] }),
    ];

    internal static DaemonSetting? Find(string key) => All.FirstOrDefault(s => s.Key == key);

    private static bool IsOn(IReadOnlyList<string> values) => values[0] == "true";

    private static int Number(IReadOnlyList<string> values) =>
        int.Parse(values[0], NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture);
}
