using System.Collections.Immutable;
using System.Net;
using Orchestrator.Linux;
using Orchestrator.Runtime;
using Orchestrator.Runtime.Network;
using Orchestrator.Runtime.Spec;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Engine.Containers.Cdi;
using Orchestrator.Worker.Engine.Containers.Memory;
using Orchestrator.Worker.Engine.Containers.Payloads;
using Orchestrator.Worker.Engine.Containers.Plan;
using Orchestrator.Worker.Engine.SharedFolders;
using Orchestrator.Worker.Images;
using Orchestrator.Worker.Images.Unpack;
using Orchestrator.Worker.Network;

namespace Orchestrator.Worker.Engine.Containers.Supervision;

/// <summary>
/// Puts together what the runtime needs for the container's program: its spec, its generated files, and its secrets and configs.
/// </summary>
/// <param name="find">Finds another container of this host.</param>
internal sealed class ContainerLauncher(
    ContainerServices services, RecordedContainer recorded, SharedMemory memory, PayloadFiles given, Func<string, ContainerSnapshot?> find)
{
    private const string HostHosts = "/etc/hosts";

    internal ImmutableArray<LinkTarget> LinkTargets => LinkPlan.Reachable(recorded.Container, find);

    /// <exception cref="RuntimeException">The program could not be started.</exception>
    internal async Task<StartedContainer> StartAsync(LayerStack layers, Sandbox? sandbox, MountedVolumes mounted)
    {
        var request = Request(layers, sandbox, mounted, await services.AppArmor.PrepareAsync(recorded.Container.HostConfig));
        var files = given.Make(recorded.Container);
        try
        {
            // These mounts need no id mapping: the files were created with the host's ids of their owners.
            var spec = request.Spec with { Mounts = [.. request.Spec.Mounts, .. files.Mounts] };
            return await services.Runtime.StartAsync(request with { Spec = spec }, CancellationToken.None);
        }
        finally
        {
            try
            {
                files.Dispose();
            }
            catch (IOException e)
            {
                // The start does not fail for this: only root can read the files, and the next daemon removes them.
                services.Log.ContainerWorkFailed(e, recorded.Id, "removing its secrets and configs from the host");
            }
        }
    }

    /// <summary>The container's own process as it was started: user, environment, working directory, capabilities, limits.</summary>
    internal async Task<OciProcess> ProcessAsync()
    {
        var container = recorded.Container;
        var layers = await services.Images.AcquireLayersAsync(container.ImageId, container.Id, CancellationToken.None);
        var user = User(container, layers);
        var facts = new StartFacts
        {
            NetnsPath = null, User = user.Ids, Home = user.Home, FilesDirectory = recorded.Directory.Root,
            AppArmorProfile = services.AppArmor.ForExec(container.HostConfig, recorded.State.Pid),
            LinkVariables = LinkPlan.Variables(
                container, find),
        };
        var process = SpecPlan.Build(container.Id, container.Config, OomScorePlan.ForOwnWork(container), facts, services.Facts).Process;
        return CdiPlan.Apply(process, services.Cdi.ResolveIfPresent(container.HostConfig));
    }

    private LaunchRequest Request(LayerStack layers, Sandbox? sandbox, MountedVolumes mounted, string? appArmorProfile)
    {
        var directory = recorded.Directory;
        var container = recorded.Container with { HostConfig = services.Facts.Defaults.ForStart(recorded.Container.HostConfig) };
        var (host, modes) = (container.HostConfig, NamespaceModes.From(container.HostConfig));
        BindSources.Check(host, services.DockerSocket);
        if (LinkPlan.StartError(container, find) is { } linkError)
            throw new InvalidContainerException("HostConfig.Links", linkError);
        WriteFiles(container, sandbox);
        var joined = NamespaceJoinPlan.Build(container, find, services.Root);
        var shm = modes.Ipc == NamespaceModes.Shareable ? memory.Make(SpecDefaults.ShmBytes(host.ShmSize)) : joined.ShmDirectory;
        var user = User(container, layers);
        var edits = services.Cdi.Resolve(host);
        var spec = SpecPlan.Build(
            container.Id, container.Config, OomScorePlan.ForArrival(container, services.MemoryEvents),
            new StartFacts
            {
                NetnsPath = sandbox?.NetnsPath ?? joined.NetnsPath,
                User = user.Ids,
                Home = user.Home,
                FilesDirectory = joined.FilesDirectory ?? directory.Root,
                UserPath = services.UserPath(container.Remap),
                Remap = container.Remap,
                PidPath = joined.PidPath,
                IpcPath = joined.IpcPath,
                ShmDirectory = shm,
                Devices = HostDevices.For(host, edits, user.Ids),
                Blocks = BlockDevices.Find(host),
                Volumes = mounted.Volumes,
                Inherited = mounted.Inherited,
                AppArmorProfile = appArmorProfile,
                LinkVariables = LinkPlan.Variables(container, find),
            },
            services.Facts);
        var request = new LaunchRequest
        {
            Id = container.Id,
            Spec = WithDockerSocket(CdiPlan.Apply(spec, edits), layers),
            Root = new OverlayRoot
            {
                LowerLayers = layers.LowerDirs is []
                    ? [directory.MakeEmpty()]
                    : layers.LowerDirs, Upper = directory.Upper, Work = directory.Work, Merged = directory.Merged,
            },
            Log = LogPlan.TargetFor(directory, container),
            // No init in a joined pid namespace: its first process already reaps orphans, and this container's program is not pid 1, so it
            // does not ignore signals.
            Init = host.Init == true && modes.Pid.Length == 0,
            OpenStdin = container.Config.OpenStdin,
            StdinOnce = container.Config.StdinOnce,
            Console = ConsoleSizes.From(host.ConsoleSize),
            SeccompUnconfined = ContainerSecurityPlan.AllowsAllCalls(host),
        };
        return mounted.HasSharedFolder ? ZeroRangeFilter.AddTo(request, services.Facts.Kernel) : request;
    }

    private OciSpec WithDockerSocket(OciSpec spec, LayerStack layers)
    {
        var targets = spec.Mounts.Where(m => m.Source is { } source && DockerSocket.IsNamedBy(source)).Select(m => m.Destination).ToList();
        if (targets.Count == 0)
            return spec;
        // Releases before 0.11 mounted a directory there on a host without Docker. A socket cannot be mounted on its mount point.
        var files = new LayeredView([recorded.Directory.Upper, .. layers.LowerDirs]);
        MountStubs.Remove(recorded.Directory.Upper, layers.LowerDirs,
            [.. targets.Where(target => files.Find(target)?.Status.Kind == FileKind.Directory).Select(files.Resolve)]);
        return spec with { Mounts = services.DockerSocket.Resolve(spec.Mounts) };
    }

    private UserPlan User(StoredContainer container, LayerStack layers) =>
        ContainerUser.Find([recorded.Directory.Upper, .. layers.LowerDirs], container.Config.User ?? "", container.HostConfig.GroupAdd);

    private void WriteFiles(StoredContainer container, Sandbox? sandbox)
    {
        var (host, directory) = (container.HostConfig, recorded.Directory);
        var hostname = SpecPlan.Hostname(container.Id, container.Config, host, services.Facts);
        MountedFile.Write(directory.File("hostname"), hostname + "\n");
        if (sandbox is null)
        {
            // The host's network, or another container's, whose files are used too.
            MountedFile.Write(
                directory.File("hosts"),
                HostsFile.BuildForHostNetwork(File.Exists(HostHosts) ? File.ReadAllText(HostHosts) : "", host.ExtraHosts));
            MountedFile.Write(directory.File("resolv.conf"), HostResolver(host));
            return;
        }

        var gateways = sandbox is { Endpoints: [var first, ..] } ? first.Gateways : [];
        var hosts = HostsFile.Build(
            hostname, container.Config.Domainname, [.. sandbox.Endpoints.SelectMany(e => e.Addresses)], gateways, host.ExtraHosts);
        MountedFile.Write(directory.File("hosts"), HostsFile.Link(
            ContainerNetworkPlan.DisablesIpv6(host) ? HostsFile.WithoutIpv6(hosts) : hosts, LinkPlan.Running(container, find)));
        MountedFile.Write(directory.File("resolv.conf"), sandbox.ResolvConf);
    }

    /// <summary>The host's own file, unchanged if the container asks for nothing else.</summary>
    private static string HostResolver(HostConfig host) => host.Dns.Count + host.DnsSearch.Count + host.DnsOptions.Count > 0
        ? ResolverFile.Read().With(host.Dns.Select(IPAddress.Parse), host.DnsSearch, host.DnsOptions).ToString()
        : File.Exists(ResolverFile.HostPath) ? File.ReadAllText(ResolverFile.HostPath) : "";
}
