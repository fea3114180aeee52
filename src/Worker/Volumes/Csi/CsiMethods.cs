using Csi.V1;
using Google.Protobuf;
using Orchestrator.Shared.Rpc;

namespace Orchestrator.Worker.Volumes.Csi;

/// <summary>The methods of a CSI plugin's three services that orch calls.</summary>
internal static class CsiMethods
{
    private const string Identity = "csi.v1.Identity";
    private const string Controller = "csi.v1.Controller";
    private const string Node = "csi.v1.Node";

    internal static RpcMethod<ProbeRequest, ProbeResponse> Probe { get; } =
        Unary(Identity, nameof(Probe), ProbeRequest.Parser, ProbeResponse.Parser);

    internal static RpcMethod<GetPluginCapabilitiesRequest, GetPluginCapabilitiesResponse> GetPluginCapabilities { get; } =
        Unary(Identity, nameof(GetPluginCapabilities), GetPluginCapabilitiesRequest.Parser, GetPluginCapabilitiesResponse.Parser);

    internal static RpcMethod<ControllerGetCapabilitiesRequest, ControllerGetCapabilitiesResponse> ControllerGetCapabilities { get; } =
        Unary(
            Controller, nameof(ControllerGetCapabilities),
            ControllerGetCapabilitiesRequest.Parser, ControllerGetCapabilitiesResponse.Parser);

    internal static RpcMethod<CreateVolumeRequest, CreateVolumeResponse> CreateVolume { get; } =
        Unary(Controller, nameof(CreateVolume), CreateVolumeRequest.Parser, CreateVolumeResponse.Parser);

    internal static RpcMethod<DeleteVolumeRequest, DeleteVolumeResponse> DeleteVolume { get; } =
        Unary(Controller, nameof(DeleteVolume), DeleteVolumeRequest.Parser, DeleteVolumeResponse.Parser);

    internal static RpcMethod<ControllerPublishVolumeRequest, ControllerPublishVolumeResponse> ControllerPublishVolume { get; } =
        Unary(Controller, nameof(ControllerPublishVolume), ControllerPublishVolumeRequest.Parser, ControllerPublishVolumeResponse.Parser);

    internal static RpcMethod<ControllerUnpublishVolumeRequest, ControllerUnpublishVolumeResponse> ControllerUnpublishVolume { get; } =
        Unary(
            Controller, nameof(ControllerUnpublishVolume),
            ControllerUnpublishVolumeRequest.Parser, ControllerUnpublishVolumeResponse.Parser);

    internal static RpcMethod<NodeGetCapabilitiesRequest, NodeGetCapabilitiesResponse> NodeGetCapabilities { get; } =
        Unary(Node, nameof(NodeGetCapabilities), NodeGetCapabilitiesRequest.Parser, NodeGetCapabilitiesResponse.Parser);

    internal static RpcMethod<NodeGetInfoRequest, NodeGetInfoResponse> NodeGetInfo { get; } =
        Unary(Node, nameof(NodeGetInfo), NodeGetInfoRequest.Parser, NodeGetInfoResponse.Parser);

    internal static RpcMethod<NodeStageVolumeRequest, NodeStageVolumeResponse> NodeStageVolume { get; } =
        Unary(Node, nameof(NodeStageVolume), NodeStageVolumeRequest.Parser, NodeStageVolumeResponse.Parser);

    internal static RpcMethod<NodePublishVolumeRequest, NodePublishVolumeResponse> NodePublishVolume { get; } =
        Unary(Node, nameof(NodePublishVolume), NodePublishVolumeRequest.Parser, NodePublishVolumeResponse.Parser);

    internal static RpcMethod<NodeUnpublishVolumeRequest, NodeUnpublishVolumeResponse> NodeUnpublishVolume { get; } =
        Unary(Node, nameof(NodeUnpublishVolume), NodeUnpublishVolumeRequest.Parser, NodeUnpublishVolumeResponse.Parser);

    internal static RpcMethod<NodeUnstageVolumeRequest, NodeUnstageVolumeResponse> NodeUnstageVolume { get; } =
        Unary(Node, nameof(NodeUnstageVolume), NodeUnstageVolumeRequest.Parser, NodeUnstageVolumeResponse.Parser);

    private static RpcMethod<TRequest, TResponse> Unary<TRequest, TResponse>(
        string service, string name, MessageParser<TRequest> request, MessageParser<TResponse> response)
        where TRequest : IMessage<TRequest>
        where TResponse : IMessage<TResponse> =>
        new(RpcKind.Unary, service, name, new ProtoCodec<TRequest>(request), new ProtoCodec<TResponse>(response));
}
