using Csi.V1;
using Orchestrator.Shared.Model.Volumes.Csi;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Rpc;
using static Orchestrator.Worker.Volumes.Csi.CsiRequests;
using ControllerFeature = Csi.V1.ControllerServiceCapability.Types.RPC.Types.Type;
using PluginFeature = Csi.V1.PluginCapability.Types.Service.Types.Type;

namespace Orchestrator.Worker.Volumes.Csi;

/// <summary>Calls the controller services of this host's plugins. A step that a plugin does not have succeeds without a call.</summary>
internal sealed class CsiController(CsiPlugins plugins) : ICsiController
{
    /// <summary>A plugin that creates no volumes gets the name as the id of one that exists, and the options as its context.</summary>
    public async Task<ClusterVolumeInfo> CreateAsync(CsiVolume volume, CancellationToken stop)
    {
        var (client, plugin, controller) = await OpenAsync(volume, stop);
        var (topologies, range) = (volume.Spec.AccessibilityRequirements, volume.Spec.CapacityRange);
        if (!controller.Contains(ControllerFeature.CreateDeleteVolume))
            return new() { VolumeId = volume.Name, VolumeContext = volume.Options, AccessibleTopology = topologies?.Requisite ?? [] };
        if (topologies is not null && !plugin.Contains(PluginFeature.VolumeAccessibilityConstraints))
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
        if (!controller.Contains(ControllerFeature.PublishUnpublishVolume))
            return Map(null);
        var request = new ControllerPublishVolumeRequest
        {
            VolumeId = volume.Info!.VolumeId, NodeId = node, VolumeCapability = Capability(volume),
            Readonly = IsReadOnly(volume) && controller.Contains(ControllerFeature.PublishReadonly),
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
        if (controller.Contains(ControllerFeature.PublishUnpublishVolume))
            await client.CallAsync(CsiMethods.ControllerUnpublishVolume, request, stop);
    }

    public async Task DeleteAsync(CsiVolume volume, CancellationToken stop)
    {
        var (client, _, controller) = await OpenAsync(volume, stop);
        var request = new DeleteVolumeRequest { VolumeId = volume.Info!.VolumeId, Secrets = { Map(volume.Secrets) } };
        try
        {
            if (controller.Contains(ControllerFeature.CreateDeleteVolume))
                await client.CallAsync(CsiMethods.DeleteVolume, request, stop);
        }
        catch (CsiException failure) when (CsiClient.HasStatus(failure, RpcStatus.NotFound))
        {
            // An earlier call has deleted it.
        }
    }

    /// <summary>The features are read for each step, because the plugin may have been upgraded since the last one.</summary>
    private async Task<(CsiClient Client, List<PluginFeature> Plugin, List<ControllerFeature> Controller)> OpenAsync(
        CsiVolume volume, CancellationToken stop)
    {
        var client = plugins.FindController(volume.Driver, volume.Secrets.Values);
        var plugin = (await client.CallAsync(CsiMethods.GetPluginCapabilities, new(), stop)).Capabilities
            .Select(capability => capability.Service?.Type ?? PluginFeature.Unknown).ToList();
        if (!plugin.Contains(PluginFeature.ControllerService))
            return (client, plugin, []);
        var controller = await client.CallAsync(CsiMethods.ControllerGetCapabilities, new(), stop);
        return (client, plugin, [.. controller.Capabilities.Select(capability => capability.Rpc?.Type ?? ControllerFeature.Unknown)]);
    }
}
