using System.Globalization;
using System.Runtime.InteropServices;
using Microsoft.AspNetCore.Http;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Validation;
using Orchestrator.Worker.Engine.Containers;

namespace Orchestrator.Worker.Engine.Api;

/// <summary><c>/_ping</c>, <c>/version</c> and <c>/info</c>: facts about this host.</summary>
internal sealed class SystemApi(EngineDependencies parts)
{
    /// <summary>The last release of Docker with this API version. cAdvisor refuses a text with a second version in it.</summary>
    private const string DockerVersion = "28.2.2+orch";

    private static readonly ContainerQuery EveryContainer = new() { All = true };

    internal void Map(ApiRouter router)
    {
        router.Map("GET", "/_ping", Permission.Basic, PingAsync);
        router.Map("HEAD", "/_ping", Permission.Basic, PingAsync);
        router.Map("GET", "/version", Permission.Basic, r => r.ReplyAsync(Version(ShownVersion(r))));
        router.Map("GET", "/info", Permission.Basic, async r => await r.ReplyAsync(await InfoAsync(r)));
    }

    private async Task PingAsync(ApiRequest request)
    {
        var headers = request.Http.Response.Headers;
        headers["Builder-Version"] = "1"; // the classic builder: POST /build with a tar
        headers.CacheControl = "no-cache, no-store, must-revalidate";
        headers.Pragma = "no-cache";
        headers["Swarm"] = parts.Swarm() switch
        {
            { LocalNodeState: LocalNodeState.Active, ControlAvailable: true } => "active/manager",
            { LocalNodeState: LocalNodeState.Active } => "active/worker",
            var other => other.LocalNodeState.ToWireName(),
        };
        request.Http.Response.ContentType = "text/plain; charset=utf-8";
        request.Http.Response.ContentLength = 2;
        if (!HttpMethods.IsHead(request.Http.Request.Method))
            await request.Http.Response.Body.WriteAsync("OK"u8.ToArray(), request.Stop);
    }

    /// <summary>
    /// Programs refuse an engine whose version is below Docker's oldest, so they get <see cref="DockerVersion"/>. The command line of every
    /// release names no user agent, and shows orch's own version. The component <c>Engine</c> has it for all clients.
    /// </summary>
    private string ShownVersion(ApiRequest request) => request.Http.Request.Headers.UserAgent.Count == 0 ? parts.Version : DockerVersion;

    private VersionReply Version(string shown)
    {
        var facts = MachineFacts.Read();
        var runtime = RuntimeInformation.FrameworkDescription;
        var details = new Dictionary<string, string>(StringComparer.Ordinal)
        {
            ["ApiVersion"] = ApiVersion.Newest.ToString(),
            ["MinAPIVersion"] = ApiVersion.Oldest.ToString(),
            ["Arch"] = HostPlatform.Architecture,
            ["Os"] = "linux",
            ["KernelVersion"] = facts.KernelVersion,
            ["GoVersion"] = runtime,
            ["Experimental"] = "false",
        };
        return new VersionReply
        {
            Components = [new VersionComponent { Name = "Engine", Version = parts.Version, Details = details }],
            Version = shown,
            ApiVersion = ApiVersion.Newest.ToString(),
            MinApiVersion = ApiVersion.Oldest.ToString(),
            GoVersion = runtime,
            Os = "linux",
            Arch = HostPlatform.Architecture,
            KernelVersion = facts.KernelVersion,
        };
    }

    private async Task<InfoReply> InfoAsync(ApiRequest request)
    {
        var (version, stop) = (ShownVersion(request), request.Stop);
        var facts = MachineFacts.Read();
        var containers = parts.Containers.List(EveryContainer);
        var swarm = parts.Swarm();
        var limits = parts.Containers.Limits;
        var settings = parts.Settings();
        return new InfoReply
        {
            Id = parts.Id,
            Containers = containers.Count,
            ContainersRunning = containers.Count(c => c.State == ContainerRunState.Running),
            ContainersPaused = containers.Count(c => c.State == ContainerRunState.Paused),
            ContainersStopped = containers.Count(c => c.State is not (ContainerRunState.Running or ContainerRunState.Paused)),
            Images = (await parts.Images.ListAsync(stop)).Length,
            DriverStatus = [["Backing Filesystem", new DriveInfo(parts.DataRoot).DriveFormat]],
            DockerRootDir = parts.DataRoot,
            Plugins = new InfoPlugins
            {
                Volume = await parts.Volumes.DriversAsync(stop),
                Network = ["bridge", "host", "macvlan", "none", "overlay", .. await parts.NetworkPlugins(stop)],
                Log = LogOptions.Drivers,
            },
            GenericResources = settings.GenericResources,
            CdiSpecDirs = parts.Cdi?.Directories ?? [],
            DiscoveredDevices =
                [.. (parts.Cdi?.Read().Names ?? []).Select(name => new DiscoveredDevice { Source = DeviceRequest.CdiDriver, Id = $"{name}" })],
            FirewallBackend = new() { Driver = "nftables" },
            LoggingDriver = parts.LogDriver,
            MemoryLimit = limits.Memory,
            SwapLimit = limits.Swap,
            CpuCfsPeriod = limits.Cpu,
            CpuCfsQuota = limits.Cpu,
            CpuShares = limits.Cpu,
            CpuSet = limits.CpuSet,
            PidsLimit = limits.Pids,
            OomKillDisable = limits.OomKillDisable,
            Ipv4Forwarding = facts.Ipv4Forwarding,
            Debug = settings.Debug,
            SystemTime = parts.Time.GetUtcNow().ToString("O", CultureInfo.InvariantCulture),
            CgroupVersion = limits.Version.ToString(CultureInfo.InvariantCulture),
            KernelVersion = facts.KernelVersion,
            OperatingSystem = facts.OperatingSystem,
            OsVersion = facts.OsVersion,
            Architecture = facts.Architecture,
            Ncpu = Environment.ProcessorCount,
            MemTotal = facts.Memory,
            IndexServerAddress = RegistryNames.KeyOf(RegistryNames.Hub),
            RegistryConfig = RegistryInfoView.Facts(settings.Registries),
            HttpProxy = RegistryInfoView.Proxy("HTTP_PROXY"),
            HttpsProxy = RegistryInfoView.Proxy("HTTPS_PROXY"),
            NoProxy = RegistryInfoView.Proxy("NO_PROXY"),
            OpenFiles = Directory.GetFiles("/proc/self/fd").Length,
            Threads = Directory.GetDirectories("/proc/self/task").Length,
            EventWatchers = parts.Events.Watchers,
            Name = facts.Hostname,
            Labels = settings.Labels,
            ServerVersion = version,
            Runtimes = new Dictionary<string, InfoRuntime>(StringComparer.Ordinal)
            {
                ["orch"] = new() { Path = Environment.ProcessPath ?? "orch" },
            },
            Swarm = swarm,
            SecurityOptions =
            [
                .. parts.AppArmor.Confines ? ["name=apparmor"] : Array.Empty<string>(),
                $"name=seccomp,profile={parts.SeccompProfile}",
                .. parts.Remapped ? ["name=userns"] : Array.Empty<string>(),
            ],
            Warnings =
            [
                .. limits.Warnings(),
                .. parts.AppArmor.Problem is { } problem ? [$"WARNING: {problem}"] : Array.Empty<string>(),
                .. facts.Ipv4Forwarding ? Array.Empty<string>() : ["WARNING: IPv4 forwarding is disabled"],
                .. parts.Warnings(request),
            ],
        };
    }
}
