using System.Collections.Immutable;
using System.Globalization;
using System.Net.Sockets;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Streams;
using Orchestrator.Worker.Engine.Containers.Plan;

namespace Orchestrator.Daemon.Settings;

/// <summary>The defaults of containers' namespaces, shared memory, stops and system calls, as the operator wrote them.</summary>
public sealed record ContainerOptions
{
    private const string Builtin = "builtin";
    private const string Unconfined = "unconfined";

    internal static ImmutableArray<DaemonSetting> Settings { get; } =
    [
        Text("default-ipc-mode", "Default IPC mode of containers: private or shareable (default private)", (o, v) => o with { Ipc = v })
            with { IsLive = true },
        Text("default-cgroupns-mode", "Default cgroup namespace of containers: private or host (default private)",
            (o, v) => o with { Cgroupns = v }),
        Text("default-shm-size", "Default size of /dev/shm in containers (default 64MiB)", (o, v) => o with { ShmSize = v })
            with { IsLive = true },
        Text("seccomp-profile", "Seccomp profile of containers and build steps: builtin, unconfined or a file (default builtin)",
            (o, v) => o with { SeccompProfile = v is "" or "default" ? Builtin : v }),
        Text("host-gateway-ip", "Address for host-gateway in --add-host (default: the gateway of the container's network)",
            (o, v) => o with { HostGateway = v }),
        new("--host-gateway-ips", "host-gateway-ips", SettingKind.List, "Addresses for host-gateway in --add-host, one of each family",
            (o, v) => o with { Containers = o.Containers with { HostGateways = v } })
        {
            HelpName = "ip", IsLenient = true,
        },
        new("--default-stop-timeout", "default-stop-timeout", SettingKind.Integer,
            "Default seconds that a container has to stop before it is killed (default 10)",
            (o, v) => o with { Containers = o.Containers with { StopTimeout = int.Parse(v[0], CultureInfo.InvariantCulture) } })
        {
            HelpName = "int",
        },
    ];

    public string Ipc { get; init; } = "";
    public string Cgroupns { get; init; } = "";
    public string ShmSize { get; init; } = "";
    public string HostGateway { get; init; } = "";

    public IReadOnlyList<string> HostGateways { get; init; } = [];
    public int? StopTimeout { get; init; }

    /// <summary><c>builtin</c>, <c>unconfined</c> or the path of a file.</summary>
    public string SeccompProfile { get; init; } = Builtin;

    /// <summary>The settings that a reload puts into effect.</summary>
    internal ReloadableDefaults Reloadable =>
        new(Ipc.Length > 0 ? Ipc : null, ShmSize.Length > 0 ? ByteSize.Parse(ShmSize, "a size", out _) ?? 0 : 0);

    /// <summary>Adds the remaining settings to the other defaults. Reads the file of the seccomp profile.</summary>
    /// <param name="bridgeAddresses">For <c>host-gateway</c>, if the operator has named no address for it.</param>
    internal ContainerDefaults AddTo(ContainerDefaults others, IReadOnlyList<string> bridgeAddresses) => others with
    {
        CgroupnsMode = Cgroupns.Length > 0 ? Cgroupns : null,
        HostGateways = HostGateways.Count > 0 ? HostGateways : HostGateway.Length > 0 ? [HostGateway] : bridgeAddresses,
        StopTimeout = StopTimeout,
        Seccomp = SeccompProfile switch { Builtin => null, Unconfined => Unconfined, var path => InputFile.ReadText(path) },
    };

    internal IEnumerable<Problem> Check()
    {
        if (Ipc is not ("" or "private" or "shareable"))
            yield return new("--default-ipc-mode", $"IPC mode '{Ipc}' is not supported as a default: use private or shareable");
        if (Cgroupns is not ("" or "private" or "host"))
            yield return new("--default-cgroupns-mode", $"'{Cgroupns}' is not one of private, host");
        if (ShmSize.Length > 0 && ByteSize.Parse(ShmSize, "a size", out _) is not >= 0)
            yield return new("--default-shm-size", $"'{ShmSize}' is not a size such as 256MB");
        if (HostGateway.Length > 0 && !AddressText.TryRead(HostGateway, out _))
            yield return new("--host-gateway-ip", $"'{HostGateway}' is not an IP address");
        if (HostGateways.Select(text => InetAddress.Parse(text)?.Family).OfType<AddressFamily>().Distinct().Count() < HostGateways.Count)
            yield return new("--host-gateway-ips", $"'{string.Join(", ", HostGateways)}' must be IP addresses, at most one of each family");
        if (StopTimeout < 0)
            yield return new("--default-stop-timeout", $"'{StopTimeout}' must not be negative");
        foreach (var problem in SeccompProfile is Builtin or Unconfined ? [] : CheckProfile())
            yield return new("--seccomp-profile", problem);
    }

    private IEnumerable<string> CheckProfile()
    {
        try
        {
            return ContainerDefaults.CheckSeccomp(InputFile.ReadText(SeccompProfile));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return [$"'{SeccompProfile}' cannot be read: {e.Message}"];
        }
    }

    private static DaemonSetting Text(string key, string help, Func<ContainerOptions, string, ContainerOptions> set) =>
        new($"--{key}", key, SettingKind.Text, help, (o, v) => o with { Containers = set(o.Containers, v[0]) });
}
