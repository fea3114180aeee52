using Microsoft.Extensions.Logging;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Model.Volumes.Csi;

namespace Orchestrator.Worker.Agent;

/// <summary>
/// Keeps the node's description up to date while the daemon runs. The host's routes change, which the cluster's networks must avoid; its
/// plugins change, and tasks must go where their volumes' driver is; the operator changes the engine's labels; and the host replaces its
/// key for encrypted tunnels.
/// </summary>
internal sealed class NodeDescriber(AgentOptions options, TimeProvider time, ILogger log)
{
    /// <summary>Not shorter: a host has a route for each task on another host, and listing thousands takes milliseconds.</summary>
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(5);

    private volatile NodeDescription known = options.Description;

    /// <summary>The same object while nothing changed.</summary>
    internal NodeDescription Current
    {
        get
        {
            if (options.PathMtu is { Value: var mtu } && mtu != known.TunnelMtu)
                known = known with { TunnelMtu = mtu };
            if (options.Boot is { Current: var boot } && !ReferenceEquals(boot, known.Boot))
                known = known with { Boot = boot };
            if (options.VolumeInventory is { Current: var volumes } && !ReferenceEquals(volumes, known.Volumes))
                known = known with { Volumes = volumes };
            if (options.Labels?.Invoke() is { } labels && !Same(labels, known.Engine.Labels))
                known = known with { Engine = known.Engine with { Labels = labels } };
            if (options.FloatingAddresses?.Invoke() is { } floating && !floating.SequenceEqual(known.FloatingAddresses))
                known = known with { FloatingAddresses = floating };
            if (options.NeedsVrrp2?.Invoke() is { } needsVrrp2 && needsVrrp2 != (known.NeedsVrrp2 == true))
                known = known with { NeedsVrrp2 = needsVrrp2 ? true : null };
            if (options.DeniedPorts?.Invoke() is { } denied && !denied.SequenceEqual(known.DeniedPorts ?? []))
                known = known with { DeniedPorts = denied.Count > 0 ? denied : null };
            if (options.TunnelKey?.Value is { } key && key != known.TunnelKey)
                known = known with { TunnelKey = key };
            if (options.WireGuard?.AddTo(known) is { } reported && !ReferenceEquals(reported, known))
                known = reported;
            return known;
        }
    }

    /// <summary>Checks the host until cancelled.</summary>
    internal async Task WatchAsync(CancellationToken stop)
    {
        while (options.UsedRanges is { } usedRanges)
        {
            try
            {
                var found = await usedRanges();
                if (!found.SequenceEqual(known.UsedRanges))
                    known = known with { UsedRanges = found };
                if (options.HostAddresses is { } list && await list() is var addresses && !addresses.SequenceEqual(known.HostAddresses))
                    known = known with { HostAddresses = addresses };
                if (options.GenericResources?.Invoke() is { } units && !units.SequenceEqual(known.Resources.GenericResources))
                    known = NodeFacts.WithGenericResources(known, units);
                if (options.VolumeDrivers is { } drivers)
                    SetVolumeDrivers(await drivers());
                if (options.TryGlusterFs is { } tryGlusterFs)
                    known = (await tryGlusterFs())(known);
                if (options.CsiPlugins is { } plugins)
                    SetCsiPlugins(await plugins());
            }
            catch (Exception failure) when (!stop.IsCancellationRequested)
            {
                log.RangesNotListed(failure.Message);
                log.Failures()?.Fail("routes", $"the host's routes cannot be listed, so subnets may overlap with them: {failure.Message}");
            }

            await Task.Delay(PollInterval, time, stop);
        }
    }

    private void SetVolumeDrivers(IReadOnlyList<string> drivers)
    {
        var next = NodeFacts.WithVolumeDrivers(known, drivers);
        if (!next.Engine.Plugins.SequenceEqual(known.Engine.Plugins))
            known = next;
    }

    private void SetCsiPlugins(IReadOnlyList<NodeCsiInfo> plugins)
    {
        if (!plugins.Select(ModelJson.Digest).SequenceEqual(known.CsiInfo.Select(ModelJson.Digest), StringComparer.Ordinal))
            known = known with { CsiInfo = plugins };
    }

    private static bool Same(IReadOnlyDictionary<string, string> a, IReadOnlyDictionary<string, string> b) =>
        a.Count == b.Count && a.All(label => b.TryGetValue(label.Key, out var value) && value == label.Value);
}
