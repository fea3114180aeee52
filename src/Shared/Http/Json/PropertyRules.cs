using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Model.Volumes.Csi;

namespace Orchestrator.Shared.Http.Json;

/// <summary>
/// The Engine API's rules for a type's JSON members that the model does not express: how a response shows a member without a value, and
/// which members orch lacks. Docker's types follow two conventions, so most members need no rule: those of a host are written always, those
/// of a cluster only with a value.
/// </summary>
/// <remarks>
/// A line holds these words: <c>*</c>: a member without a value is written, as "", [], {} or null by its type; lines without it leave such
/// members out. <c>Name=JSON</c>: this is written instead. <c>-Name</c>: this one is left out. <c>&lt;1.50</c> after a name or a star: only
/// for clients of older versions. If the model has no member of that name, orch lacks it: responses hold the constant, and a request that
/// gives it a value is refused. <c>?Name</c>: this one is left out when it is null, but false is written.
/// </remarks>
internal sealed class PropertyRules
{
    private static readonly Dictionary<Type, string> Lines = new()
    {
        [typeof(ProblemOverview)] = "Problems=[]",
        [typeof(InstalledPlugin)] = "*",
        [typeof(PluginSettings)] = "*",
        [typeof(PluginConfig)] = "* DockerVersion=\"\" -rootfs",
        [typeof(PluginInterface)] = "* -ProtocolScheme",
        [typeof(PluginNetwork)] = "*",
        [typeof(PluginLinux)] = "*",
        [typeof(PluginMount)] = "* Settable=null",
        [typeof(PluginDevice)] = "* Settable=null",
        [typeof(PluginEnv)] = "* Settable=null",
        [typeof(PluginArgs)] = "* Settable=null",
        [typeof(PluginPrivilege)] = "*",
        [typeof(ContainerConfig)] =
            """
            * Env=null Cmd=null Entrypoint=null Volumes=null OnBuild=null
            -ExposedPorts -Healthcheck -NetworkDisabled -StopSignal -StopTimeout -Shell -MacAddress
            """,
        [typeof(HostConfig)] =
            """
            * Binds=null VolumesFrom=null CapAdd=null CapDrop=null ExtraHosts=null GroupAdd=null SecurityOpt=null DeviceCgroupRules=null ConsoleSize=[0,0]
            MaskedPaths=null ReadonlyPaths=null
            LogConfig={} RestartPolicy={} Links=null DeviceRequests=null Cgroup="" Isolation="" Runtime="orch"
            CpuCount=0 CpuPercent=0 IOMaximumIOps=0 IOMaximumBandwidth=0
            -Annotations -StorageOpt -Tmpfs -Sysctls -Mounts ?Init -KernelMemoryTCP
            """,
        [typeof(DeviceRequest)] = "* DeviceIDs=null Capabilities=null Options=null",
        [typeof(LogConfig)] = "*",
        [typeof(PortBinding)] = "*",
        [typeof(EndpointSettings)] = "* Aliases=null DNSNames=null Links=null DriverOpts=null",
        [typeof(EndpointIpamConfig)] = "-IPv6Address -LinkLocalIPs",
        [typeof(Mount)] = "-ImageOptions -ClusterOptions",
        [typeof(ContainerCreateReply)] = "*",
        [typeof(ContainerUpdateRequest)] =
            """
            -BlkioWeightDevice -BlkioDeviceReadBps -BlkioDeviceWriteBps -BlkioDeviceReadIOps -BlkioDeviceWriteIOps -CgroupParent -CpuCount -CpuPercent
            -DeviceCgroupRules -DeviceRequests -Devices -IOMaximumBandwidth -IOMaximumIOps -Init -KernelMemoryTCP -MemorySwappiness -OomKillDisable -Ulimits
            """,
        [typeof(ContainerUpdateReply)] = "Warnings=null",
        [typeof(ContainerTopReply)] = "*",
        [typeof(ContainerSummary)] = "* -SizeRw -SizeRootFs",
        [typeof(NetworkSettingsSummary)] = "*",
        [typeof(ContainerInspect)] = """* ExecIDs=null GraphDriver={"Name":"overlay2","Data":null} -SizeRw -SizeRootFs""",
        [typeof(ContainerHealth)] = "*",
        [typeof(HealthConfig)] = "-Interval -Timeout -StartPeriod -StartInterval -Retries",
        [typeof(ContainerNetworkSettings)] =
            """
            * Bridge="" HairpinMode=false LinkLocalIPv6Address="" LinkLocalIPv6PrefixLen=0 SecondaryIPAddresses=null SecondaryIPv6Addresses=null
            """,
        [typeof(ContainerStats)] = "storage_stats={}",
        [typeof(BlkioUsage)] =
            """
            io_service_bytes_recursive=null io_serviced_recursive=null io_queue_recursive=null io_service_time_recursive=null
            io_wait_time_recursive=null io_merged_recursive=null io_time_recursive=null sectors_recursive=null
            """,
        [typeof(ExecInspect)] = "*",
        [typeof(ExecProcess)] = "* -user",

        [typeof(ImageSummary)] = "* -VirtualSize -Manifests",
        [typeof(ImageManifestSummary)] = "* -ImageData -AttestationData",
        [typeof(ImageManifestSize)] = "*",
        [typeof(ImageManifestData)] = "*",
        [typeof(ImageUnpackedSize)] = "*",
        [typeof(ImageInspect)] = """* GraphDriver={"Name":"overlay2","Data":null} -Created -Variant -VirtualSize -ContainerConfig -Manifests""",
        [typeof(ImageRunConfig)] =
            """
            *<1.50 Env<1.50=null Cmd<1.50=null Entrypoint<1.50=null Volumes<1.50=null OnBuild<1.50=null
            AttachStdin<1.50=false AttachStdout<1.50=false AttachStderr<1.50=false Tty<1.50=false OpenStdin<1.50=false StdinOnce<1.50=false Image<1.50=""
            -ExposedPorts -Healthcheck -NetworkDisabled -StopSignal -StopTimeout -Shell
            -AttachStdin -AttachStdout -AttachStderr -Tty -OpenStdin -StdinOnce -Image -OnBuild
            """,
        [typeof(ImageHistoryItem)] = "* Tags=null",
        [typeof(ImagePruneReply)] = "*",
        [typeof(BuildPruneReply)] = "*",
        [typeof(ContainerPruneReply)] = "*",
        [typeof(DistributionReply)] = "*",

        [typeof(Network)] = """* Containers={} ConfigFrom={"Network":""} -Version -Services""",
        [typeof(NetworkCreateRequest)] = "-ConfigFrom",
        [typeof(Ipam)] = "* Options=null",
        [typeof(NetworkPruneReply)] = "NetworksDeleted=null",
        [typeof(Volume)] = "* -UsageData -ClusterVolume",
        [typeof(VolumeAccessMode)] = "-Secrets -AccessibilityRequirements -CapacityRange -Availability",
        [typeof(VolumeListReply)] = "*",
        [typeof(VolumePruneReply)] = "*",

        [typeof(InfoReply)] =
            """
            * Warnings=null GenericResources=null -DiscoveredDevices -FirewallBackend ExperimentalBuild=false
            ContainerdCommit={"ID":""} RuncCommit={"ID":""} InitCommit={"ID":""} BridgeNfIptables<1.50=false BridgeNfIp6tables<1.50=false
            """,
        [typeof(InfoPlugins)] = "* Authorization=null",
        [typeof(InfoFirewall)] = "*",
        [typeof(RegistryServiceConfig)] = "*",
        [typeof(RegistryIndex)] = "*",
        [typeof(SwarmInfo)] = "* RemoteManagers=null -Nodes -Managers -Cluster -Encryption -Warnings",
        [typeof(DiskUsageReply)] = "* -TaskLogs -StackFiles -Totals",
        [typeof(DiskTotal)] = "*",
        [typeof(EventActor)] = "*",

        [typeof(Swarm)] = """TLSInfo={} DefaultAddrPool=["10.0.0.0/8"]""",
        [typeof(SwarmSpec)] = "Labels={} TaskDefaults={}",
        [typeof(SwarmExternalCa)] = """CACert="" -Options""",
        [typeof(TaskNetworkSpec)] = "Labels={}",
        [typeof(Node)] = "Description={}",
        [typeof(NodeSpec)] = "Labels={}",
        [typeof(NodeDescription)] = "TLSInfo={}",
        [typeof(SecretSpec)] = "Labels={}",
        [typeof(ConfigSpec)] = "Labels={}",
        [typeof(ServiceCreateReply)] = "Warnings=null",
        [typeof(ServiceUpdateReply)] = "Warnings=null",
        [typeof(ServiceSpec)] = "Labels={}",
        [typeof(UpdateConfig)] = "Order=\"\"",
        [typeof(TaskSpec)] = "-PluginSpec -NetworkAttachmentSpec",
        [typeof(Privileges)] = "CredentialSpec=null SELinuxContext=null",
        [typeof(SecretReference)] = "File=null",
        [typeof(ConfigReference)] = "-Runtime",
        [typeof(PlacementPreference)] = "Spread=null",
        [typeof(ServiceTask)] = "Labels={} Volumes=null",
        [typeof(ServiceTaskStatus)] = "PortStatus={}",
    };

    private static readonly PropertyRules None = new("", default);

    /// <summary>By member; null: left out.</summary>
    private readonly Dictionary<string, string?> named = new(StringComparer.OrdinalIgnoreCase);

    private readonly HashSet<string> nullable = new(StringComparer.OrdinalIgnoreCase);

    private PropertyRules(string line, ApiVersion version)
    {
        foreach (var word in line.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries))
        {
            var (name, json) = word.Split('=', 2) is [var left, var right] ? (left, right) : (word, null);
            if (name.Split('<') is [var always, var limit])
            {
                if (version.CompareTo(ApiVersion.Parse(limit)!.Value) >= 0)
                    continue;
                name = always;
            }

            if (name == "*")
                WritesAll = true;
            else if (name[0] == '?')
                nullable.Add(name[1..]);
            else
                named.TryAdd(name.TrimStart('-'), json);
        }
    }

    /// <summary>The versions from which on some rule no longer holds, in ascending order.</summary>
    internal static IReadOnlyList<ApiVersion> Changes { get; } =
    [
        .. Lines.Values.SelectMany(line => line.Split('<').Skip(1))
            .Select(rest => ApiVersion.Parse(string.Concat(rest.TakeWhile(c => char.IsAsciiDigit(c) || c == '.')))!.Value).Distinct()
            .Order(),
    ];

    /// <summary>Whether a member without a value and without a rule of its own is written.</summary>
    internal bool WritesAll { get; }

    /// <summary>The members with a rule of their own, each with the JSON that stands for no value; null: the member is left out.</summary>
    internal IReadOnlyDictionary<string, string?> Named => named;

    /// <summary>The members that are left out only when they are null.</summary>
    internal IReadOnlySet<string> Nullable => nullable;

    /// <summary>The rules of a type, or of the type that it extends.</summary>
    internal static PropertyRules For(Type type, ApiVersion version)
    {
        for (Type? at = type; at is not null; at = at.BaseType)
        {
            if (Lines.TryGetValue(at, out var line))
                return new(line, version);
        }

        return None;
    }
}
