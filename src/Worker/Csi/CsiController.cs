using Orchestrator.Shared.Model.Csi;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Rpc;
using Orchestrator.Worker.Csi.Messages;
using static Orchestrator.Worker.Csi.CsiRequests;

namespace Orchestrator.Worker.Csi;

/// <summary>Calls the controller services of this host's plugins. A step that a plugin does not have succeeds without a call.</summary>
internal sealed class CsiController(CsiPlugins plugins) : ICsiController
{
    /// <summary>A plugin that creates no volumes gets the name as the id of one that exists, and the options as its context.</summary>
    public async Task<ClusterVolumeInfo> CreateAsync(CsiVolume volume, CancellationToken stop)
    {
        var (client, plugin, controller) = await OpenAsync(volume, stop);
        var (topologies, range) = (volume.Spec.AccessibilityRequirements, volume.Spec.CapacityRange);
        if (!controller.Contains((int)ControllerFeature.CreateDeleteVolume))
            return new() { VolumeId = volume.Name, VolumeContext = volume.Options, AccessibleTopology = topologies?.Requisite ?? [] };
        if (topologies is not null && !plugin.Contains((int)PluginFeature.VolumeAccessibilityConstraints))
            throw new CsiException($"CSI plugin {volume.Driver} has no topology: remove the volume, and create it without one");
        var request = new CreateVolumeRequest
        {
            Name = volume.Name,
            VolumeCapabilities = { Capability(volume) },
            Parameters = { Map(volume.Options) },
            Secrets = { Map(volume.Secrets) },
            CapacityRange = range is null ? null : new() { RequiredBytes = range.RequiredBytes, LimitBytes = range.LimitBytes },
            AccessibilityRequirements = topologies is null
                ? null
                : new() { Requisite = { topologies.Requisite.Select(ToWire) }, Preferred = { topologies.Preferred.Select(ToWire) } },
        };
        if ((await client.CallAsync(CsiMethods.CreateVolume, request, stop)).Volume is not { VolumeId.Length: > 0 } made)
            throw new CsiException($"CreateVolume of CSI plugin {volume.Driver} returned no volume id");
        return new()
        {
            VolumeId = made.VolumeId, CapacityBytes = made.CapacityBytes, VolumeContext = Sorted(made.VolumeContext),
            AccessibleTopology = [.. made.AccessibleTopology.Select(FromWire)],
        };
    }

    public async Task<IReadOnlyDictionary<string, string>> PublishAsync(CsiVolume volume, string node, CancellationToken stop)
    {
        var (client, _, controller) = await OpenAsync(volume, stop);
        if (!controller.Contains((int)ControllerFeature.PublishUnpublishVolume))
            return Map(null);
        var request = new ControllerPublishVolumeRequest
        {
            VolumeId = volume.Info!.VolumeId, NodeId = node, VolumeCapability = Capability(volume),
            Readonly = IsReadOnly(volume) && controller.Contains((int)ControllerFeature.PublishReadonly),
            Secrets = { Map(volume.Secrets) }, VolumeContext = { Map(volume.Info.VolumeContext) },
        };
        return Sorted((await client.CallAsync(CsiMethods.ControllerPublishVolume, request, stop)).PublishContext);
    }

    /// <remarks>The status <c>NotFound</c> is a failure here: by the specification it leaves open whether the volume is attached.</remarks>
    public async Task UnpublishAsync(CsiVolume volume, string node, CancellationToken stop)
    {
        var (client, _, controller) = await OpenAsync(volume, stop);
        var request = new ControllerUnpublishVolumeRequest
        {
            VolumeId = volume.Info!.VolumeId, NodeId = node, Secrets = { Map(volume.Secrets) },
        };
        if (controller.Contains((int)ControllerFeature.PublishUnpublishVolume))
            await client.CallAsync(CsiMethods.ControllerUnpublishVolume, request, stop);
    }

    public async Task DeleteAsync(CsiVolume volume, CancellationToken stop)
    {
        var (client, _, controller) = await OpenAsync(volume, stop);
        var request = new DeleteVolumeRequest { VolumeId = volume.Info!.VolumeId, Secrets = { Map(volume.Secrets) } };
        try
        {
            if (controller.Contains((int)ControllerFeature.CreateDeleteVolume))
                await client.CallAsync(CsiMethods.DeleteVolume, request, stop);
        }
        catch (CsiException failure) when (CsiClient.HasStatus(failure, RpcStatus.NotFound))
        {
            // An earlier call has deleted it.
        }
    }

    /// <summary>The features are read for each step, because the plugin may have been upgraded since the last one.</summary>
    private async Task<(CsiClient Client, IReadOnlyList<int> Plugin, IReadOnlyList<int> Controller)> OpenAsync(
        CsiVolume volume, CancellationToken stop)
    {
        var client = plugins.FindController(volume.Driver);
        var plugin = await client.FeaturesAsync(CsiMethods.GetPluginCapabilities, stop);
        return plugin.Contains((int)PluginFeature.ControllerService)
            ? (client, plugin, await client.FeaturesAsync(CsiMethods.ControllerGetCapabilities, stop))
            : (client, plugin, []);
    }
}
