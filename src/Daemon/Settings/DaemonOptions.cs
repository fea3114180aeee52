using System.Net;
using Microsoft.Extensions.Logging;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Security;
using Orchestrator.Shared.Validation;
using Orchestrator.Worker.Engine;
using Orchestrator.Worker.Engine.Containers.Plan;
using Orchestrator.Worker.Images.Registry;
using Orchestrator.Worker.Network;

namespace Orchestrator.Daemon.Settings;

/// <summary>The flags of <c>orch daemon</c> as text. <see cref="Check"/> finds all problems at once.</summary>
public sealed record DaemonOptions
{
    public const string DefaultDataRoot = "/var/lib/orch";
    public const string DefaultExecRoot = "/run/orch";

    /// <summary>The API's default socket, in the exec root.</summary>
    internal const string SocketName = "orch.sock";

    /// <summary>The directory for state that survives a reboot.</summary>
    public string DataRoot { get; init; } = DefaultDataRoot;

    /// <summary>The directory for sockets and for state that is lost at a reboot.</summary>
    public string ExecRoot { get; init; } = DefaultExecRoot;

    /// <summary>
    /// The server that keeps this host's journal while it is a manager, <c>postgres://…</c> or <c>mysql://…</c>; null: SQLite below the
    /// data root. It may contain a password.
    /// </summary>
    public string? Journal { get; init; }

    /// <summary>
    /// The addresses of the API, each <c>unix://PATH</c> or <c>tcp://ADDRESS[:PORT]</c>; empty: <c>orch.sock</c> in the exec root.
    /// </summary>
    public IReadOnlyList<string> Hosts { get; init; } = [];

    /// <summary>The group that may use the API's unix sockets, by name or id; null: <c>docker</c>, otherwise <c>orch</c>.</summary>
    public string? Group { get; init; }

    /// <summary>Clients over TCP need a certificate. Without this flag, TCP is refused.</summary>
    public bool TlsVerify { get; init; }

    /// <summary>The file with the CA that issues the clients' certificates.</summary>
    public string? TlsAuthority { get; init; }

    /// <summary>The file with the server's certificate for TCP.</summary>
    public string? TlsCertificate { get; init; }

    /// <summary>The file with the key of the server's certificate.</summary>
    public string? TlsKey { get; init; }

    /// <summary>The cgroup below which the containers' cgroups are created.</summary>
    public string? CgroupParent { get; init; }

    /// <summary>
    /// The default address ranges of a cluster that is created on this node, each <c>base=10.0.0.0/8,size=24</c> or plain CIDR.
    /// </summary>
    public IReadOnlyList<string> DefaultAddressPools { get; init; } = [];

    /// <summary>The address or interface that this node advertises if the request to enter a cluster names none; empty: not set.</summary>
    public string DefaultAdvertiseAddress { get; init; } = "";

    /// <summary>The ranges for networks of this host, in the same forms; empty: Docker's.</summary>
    public IReadOnlyList<string> LocalAddressPools { get; init; } = [];

    /// <summary>The host's address for published ports that name none; null: every address.</summary>
    public string? Ip { get; init; }

    /// <summary>The settings of the default network's bridge.</summary>
    public BridgeSettings DefaultBridge { get; init; } = new();

    public DefaultNetworkOptions DefaultNetwork { get; init; } = new();

    /// <summary><c>debug</c>, <c>info</c>, <c>warn</c>, <c>error</c> or <c>fatal</c>.</summary>
    public string LogLevel { get; init; } = "info";

    /// <summary><c>text</c> or <c>json</c>.</summary>
    public string LogFormat { get; init; } = "text";

    /// <summary>The same as log level debug.</summary>
    public bool Debug { get; init; }

    /// <summary>The engine's labels, each <c>key=value</c>. Placement constraints use them as <c>engine.labels</c>.</summary>
    public IReadOnlyList<string> Labels { get; init; } = [];

    /// <summary>
    /// The user whose subordinate ids the containers use: <c>default</c>, <c>USER[:GROUP]</c> or <c>UID[:GID]</c>; null: the host's ids.
    /// </summary>
    public string? UsernsRemap { get; init; }

    /// <summary>The log driver of containers that do not name one.</summary>
    public string LogDriver { get; init; } = LogOptions.JsonFile;

    /// <summary>The options of <see cref="LogDriver"/>, each <c>key=value</c>.</summary>
    public IReadOnlyList<string> LogOpts { get; init; } = [];

    /// <summary>Limits of containers that do not set them, each <c>name=soft[:hard]</c>.</summary>
    public IReadOnlyList<string> DefaultUlimits { get; init; } = [];

    /// <summary>Further settings of containers that do not have their own.</summary>
    public ContainerDefaults Defaults { get; init; } = new();

    public ContainerOptions Containers { get; init; } = new();

    /// <summary>
    /// Registries that need no valid certificate and may use plain HTTP, each <c>HOST[:PORT]</c> or a range of addresses.
    /// </summary>
    public IReadOnlyList<string> InsecureRegistries { get; init; } = [];

    /// <summary>Registries that are asked for Docker Hub's images before Docker Hub.</summary>
    public IReadOnlyList<string> RegistryMirrors { get; init; } = [];

    /// <summary>The maximum number of concurrent layer downloads; 0: Docker's default.</summary>
    public int MaxDownloads { get; init; }

    public BuildCacheOptions BuildCache { get; init; } = new();
    public CleanupOptions Cleanup { get; init; } = new();

    public TaskLogOptions TaskLogs { get; init; } = new();
    public DeviceOptions Devices { get; init; } = new();

    /// <summary>The maximum number of concurrent layer uploads of a push; 0: Docker's default.</summary>
    public int MaxUploads { get; init; }

    /// <summary>The attempts of a transfer that makes no progress; 0: Docker's default.</summary>
    public int DownloadAttempts { get; init; }

    /// <summary>The proxies to registries; null: those of the environment. They may contain a password.</summary>
    public string? HttpProxy { get; init; }
    public string? HttpsProxy { get; init; }

    /// <summary>The hosts that are reached without a proxy.</summary>
    public string? NoProxy { get; init; }

    /// <summary>
    /// The address for Prometheus and load balancers, which needs no certificate, <c>ADDRESS:PORT</c>; null: only the API's sockets.
    /// </summary>
    public string? MetricsAddress { get; init; }

    /// <summary>
    /// The OpenTelemetry collector that receives the metrics, <c>http://HOST:PORT</c>; null: that of the environment; empty: none.
    /// </summary>
    public string? OtlpEndpoint { get; init; }

    /// <summary>The folder for scheduled backups; null: the daemon makes none.</summary>
    public string? BackupTo { get; init; }

    /// <summary>The time from one backup to the next; null: six hours.</summary>
    public TimeSpan? BackupEvery { get; init; }

    /// <summary>The number of backups to keep in the folder; null: ten.</summary>
    public int? BackupKeep { get; init; }

    /// <summary>The file with the passphrase that seals the backups.</summary>
    public string? BackupPassphraseFile { get; init; }

    /// <summary>The file with the public key that seals the backups.</summary>
    public string? BackupKey { get; init; }

    /// <summary>The command that runs this binary, to which <c>shim</c> is added; null: the running program.</summary>
    public IReadOnlyList<string>? Self { get; init; }

    /// <summary>The command that runs this program again: the binary, or <c>dotnet</c> with the program's file.</summary>
    internal IReadOnlyList<string> SelfCommand => Self ?? Environment.ProcessPath switch
    {
        null => throw new DaemonException("the path of the running program is not known"),
        var host when Path.GetFileNameWithoutExtension(host) == "dotnet" => [host, Path.Combine(AppContext.BaseDirectory, "orch.dll")],
        var binary => [binary],
    };

    /// <summary>The paths of the API's unix sockets.</summary>
    internal IReadOnlyList<string> SocketPaths => Hosts.Count == 0
        ? [Path.Combine(ExecRoot, SocketName)]
        : [.. Hosts.Where(h => !ApiAddress.IsTcp(h)).Select(h => h["unix://".Length..])];

    /// <summary>The socket that the daemon's children call. A daemon with only TCP addresses opens one for root alone.</summary>
    internal string OwnSocketPath => SocketPaths is [var first, ..] ? first : Path.Combine(ExecRoot, "private.sock");

    /// <summary>The command that is a client of this daemon.</summary>
    internal IReadOnlyList<string> OwnClient => [.. SelfCommand, "--host", $"unix://{OwnSocketPath}"];

    /// <summary>The API's addresses over TCP.</summary>
    internal IReadOnlyList<IPEndPoint> TcpEndpoints =>
        [.. Hosts.Where(ApiAddress.IsTcp).Select(h => ApiAddress.Listen(h, out _)).OfType<IPEndPoint>()];

    internal IPAddress? HostAddress => AddressText.TryRead(Ip ?? "", out var address) && !address.Equals(IPAddress.Any) ? address : null;

    internal IPEndPoint? MetricsEndpoint =>
        MetricsAddress is { Length: > 0 } address ? OptionsCheck.ReadMetricsAddress(address, out _) : null;

    /// <summary>The files for TLS; null if the API does not use TCP, or if a file is missing in the flags.</summary>
    internal TlsFiles? Tls => TlsVerify && Hosts.Any(ApiAddress.IsTcp)
        && (TlsAuthority, TlsCertificate, TlsKey) is ({ Length: > 0 } authority, { Length: > 0 } certificate, { Length: > 0 } key)
        ? new(authority, certificate, key)
        : null;

    /// <summary>The settings that the engine can change while it runs.</summary>
    internal EngineSettings Engine
    {
        get
        {
            var transfers = new RegistryOptions();
            return new()
            {
                Debug = Level <= Microsoft.Extensions.Logging.LogLevel.Debug,
                Labels = [.. Labels.Distinct(StringComparer.Ordinal)],
                ContainerDefaults = Containers.Reloadable,
                BuildCache = BuildCache.Limits,
                Cleanup = Cleanup.Marks,
                TaskLogs = TaskLogs.Retention,
                GenericResources = Devices.Resources,
                Registries = transfers with
                {
                    Insecure = [.. InsecureRegistries],
                    Mirrors = [.. RegistryMirrors],
                    MaxDownloads = MaxDownloads > 0 ? MaxDownloads : transfers.MaxDownloads,
                    MaxUploads = MaxUploads > 0 ? MaxUploads : transfers.MaxUploads,
                    Attempts = DownloadAttempts > 0 ? DownloadAttempts : transfers.Attempts,
                },
            };
        }
    }

    internal LogConfig DefaultLog =>
        new()
        {
            Type = LogDriver, Config = LogOpts.Select(o => o.Split('=', 2))
                .ToDictionary(o => o[0], o => o.Length > 1 ? o[1] : "", StringComparer.Ordinal),
        };

    internal IReadOnlyList<Ulimit> Ulimits => [.. DefaultUlimits.Select(UlimitValidation.Parse).OfType<Ulimit>()];

    internal LogLevel Level => Debug ? Microsoft.Extensions.Logging.LogLevel.Debug : LogLevel switch
    {
        "debug" => Microsoft.Extensions.Logging.LogLevel.Debug,
        "warn" => Microsoft.Extensions.Logging.LogLevel.Warning,
        "error" => Microsoft.Extensions.Logging.LogLevel.Error,
        "fatal" => Microsoft.Extensions.Logging.LogLevel.Critical,
        _ => Microsoft.Extensions.Logging.LogLevel.Information,
    };

    public override string ToString() => $"daemon of {DataRoot}";

    /// <summary>Finds all problems.</summary>
    internal IReadOnlyList<Problem> Check() => new OptionsCheck(this).Run();
}
