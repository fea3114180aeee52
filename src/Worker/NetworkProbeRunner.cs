using System.Text;
using Orchestrator.Runtime.Network;
using Orchestrator.Shared.Protocol;
using Orchestrator.Worker.Engine.Containers;
using Orchestrator.Worker.Engine.Containers.Plan;
using Orchestrator.Worker.Network.Tracing;

namespace Orchestrator.Worker;

/// <summary>Runs the probes of traces and checks on this host, from the host itself or from one of its containers.</summary>
public sealed class NetworkProbeRunner
{
    /// <summary>A container can write to its hosts file and its resolv.conf.</summary>
    private const int MaxFileBytes = 1 << 20;

    private readonly ContainerHost containers;
    private readonly NetworkProber prober;

    internal NetworkProbeRunner(ContainerHost containers, NetworkProber prober) => (this.containers, this.prober) = (containers, prober);

    /// <summary>The id and the name of a container of this host; null if no container matches.</summary>
    public (string Id, string Name, bool IsRunning)? FindContainer(string reference) =>
        containers.TryFind(reference) is { } found ? (found.Id, found.Container.Name, found.IsRunning) : null;

    /// <param name="probe">A request without <see cref="NetworkProbe.Problems"/>.</param>
    public async Task<NetworkProbeResult> RunAsync(NetworkProbe probe, CancellationToken stop)
    {
        if (probe.Container is not { } reference)
            return await prober.RunAsync(probe, Origin(sandboxId: null, "/etc/hosts", ResolverFile.HostPath), stop);
        var container = Running(reference);
        var owner = NamespaceModes.ContainerOf(container.HostConfig.NetworkMode ?? "") is { } other
            ? Running(NamespaceModes.Find(container, other, containers.TryFind)?.Id ?? other)
            : container;
        var usesHostNetwork = owner.HostConfig.NetworkMode == NamespaceModes.Host;
        var files = containers.Inspect(owner.Id);
        var result = await prober.RunAsync(probe, Origin(usesHostNetwork ? null : owner.Id, files.HostsPath, files.ResolvConfPath), stop);
        return result with
        {
            Container = new(container.Id, container.Name)
            {
                Service = container.Config.Labels.GetValueOrDefault(TaskLabels.ServiceName),
                IsPreview = result.Container?.IsPreview == true,
                UsesHostNetwork = usesHostNetwork,
                Networks = result.Container?.Networks ?? [],
            },
        };

        ProbeOrigin Origin(string? sandboxId, string hosts, string resolvConf) =>
            probe.Name is null ? new(sandboxId, "", "") : new(sandboxId, Read(hosts), Read(resolvConf));
    }

    private static string Read(string path)
    {
        if (!File.Exists(path))
            return "";
        using var file = File.OpenRead(path);
        var bytes = new byte[Math.Min(file.Length, MaxFileBytes)];
        return Encoding.UTF8.GetString(bytes, 0, file.ReadAtLeast(bytes, bytes.Length, throwOnEndOfStream: false));
    }

    private StoredContainer Running(string reference) => containers.TryFind(reference) is { IsRunning: true } found
        ? found.Container
        : throw new ContainerConflictException($"container {reference} is not running");
}
