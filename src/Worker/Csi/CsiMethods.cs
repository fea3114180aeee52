using Google.Protobuf;
using Orchestrator.Shared.Rpc;
using Orchestrator.Worker.Csi.Messages;

namespace Orchestrator.Worker.Csi;

/// <summary>The methods of a CSI plugin's three services that orch calls.</summary>
internal static class CsiMethods
{
    private const string Identity = "csi.v1.Identity";
    private const string Controller = "csi.v1.Controller";
    private const string Node = "csi.v1.Node";

    internal static RpcMethod<NoFields, NoFields> Probe { get; } = Unary(Identity, nameof(Probe), NoFields.Parser, NoFields.Parser);

    internal static RpcMethod<NoFields, CapabilitiesResponse> GetPluginCapabilities { get; } =
        Unary(Identity, nameof(GetPluginCapabilities), NoFields.Parser, CapabilitiesResponse.Parser);

    internal static RpcMethod<NoFields, CapabilitiesResponse> ControllerGetCapabilities { get; } =
        Unary(Controller, nameof(ControllerGetCapabilities), NoFields.Parser, CapabilitiesResponse.Parser);

    internal static RpcMethod<CreateVolumeRequest, CreateVolumeResponse> CreateVolume { get; } =
        Unary(Controller, nameof(CreateVolume), CreateVolumeRequest.Parser, CreateVolumeResponse.Parser);

    internal static RpcMethod<DeleteVolumeRequest, NoFields> DeleteVolume { get; } =
        Unary(Controller, nameof(DeleteVolume), DeleteVolumeRequest.Parser, NoFields.Parser);

    internal static RpcMethod<ControllerPublishVolumeRequest, ControllerPublishVolumeResponse> ControllerPublishVolume { get; } =
        Unary(Controller, nameof(ControllerPublishVolume), ControllerPublishVolumeRequest.Parser, ControllerPublishVolumeResponse.Parser);

    internal static RpcMethod<ControllerUnpublishVolumeRequest, NoFields> ControllerUnpublishVolume { get; } =
        Unary(Controller, nameof(ControllerUnpublishVolume), ControllerUnpublishVolumeRequest.Parser, NoFields.Parser);

    internal static RpcMethod<NoFields, CapabilitiesResponse> NodeGetCapabilities { get; } =
        Unary(Node, nameof(NodeGetCapabilities), NoFields.Parser, CapabilitiesResponse.Parser);

    internal static RpcMethod<NoFields, NodeGetInfoResponse> NodeGetInfo { get; } =
        Unary(Node, nameof(NodeGetInfo), NoFields.Parser, NodeGetInfoResponse.Parser);

    internal static RpcMethod<NodeStageVolumeRequest, NoFields> NodeStageVolume { get; } =
        Unary(Node, nameof(NodeStageVolume), NodeStageVolumeRequest.Parser, NoFields.Parser);

    internal static RpcMethod<NodePublishVolumeRequest, NoFields> NodePublishVolume { get; } =
        Unary(Node, nameof(NodePublishVolume), NodePublishVolumeRequest.Parser, NoFields.Parser);

    internal static RpcMethod<NodePathRequest, NoFields> NodeUnpublishVolume { get; } =
        Unary(Node, nameof(NodeUnpublishVolume), NodePathRequest.Parser, NoFields.Parser);

    internal static RpcMethod<NodePathRequest, NoFields> NodeUnstageVolume { get; } =
        Unary(Node, nameof(NodeUnstageVolume), NodePathRequest.Parser, NoFields.Parser);

    private static RpcMethod<TRequest, TResponse> Unary<TRequest, TResponse>(
        string service, string name, MessageParser<TRequest> request, MessageParser<TResponse> response)
        where TRequest : IMessage<TRequest>
        where TResponse : IMessage<TResponse> =>
        new(RpcKind.Unary, service, name, new ProtoCodec<TRequest>(request), new ProtoCodec<TResponse>(response));
}
