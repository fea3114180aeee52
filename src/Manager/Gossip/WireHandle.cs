using Akka.Actor;
using Akka.Remote.Transport;
using Google.Protobuf;
using Microsoft.Extensions.Logging;
using Orchestrator.Shared.Hosting;

namespace Orchestrator.Manager.Gossip;

/// <summary>An Akka association over one connection. Each ends with the other, and Akka connects again by itself.</summary>
internal sealed class WireHandle : AssociationHandle
{
    private static readonly TimeSpan CloseTimeout = TimeSpan.FromSeconds(1);
    private readonly FrameConnection wire;
    private readonly ILogger log;

    internal WireHandle(Address local, Address remote, FrameConnection wire, ILogger log) : base(local, remote)
    {
        this.wire = wire;
        this.log = log;
        Ended = RunAsync();
    }

    internal Task Ended { get; }

    /// <summary>False if the queue is full: Akka tries again later.</summary>
    public override bool Write(ByteString payload) => wire.TryWrite(payload.Memory);

#pragma warning disable CS0672 // the base class' own way to close
    public override void Disassociate() => wire.Close(CloseTimeout);
#pragma warning restore CS0672

    private async Task RunAsync()
    {
        await using (wire)
        {
            try
            {
                await ReadAsync(await ReadHandlerSource.Task.WaitAsync(wire.Ending)); // reads nothing before there is a listener
            }
            catch (InvalidDataException claim)
            {
                log.ClaimRefused(claim.Message);
            }
            catch (Exception lost) when (!LoopWork.EndsProcess(lost))
            {
                // Whatever ended the call, Akka has to learn of it, or it would wait for two minutes.
                log.ConnectionLost(wire.Peer.ToString(), lost.Message);
            }
        }

        _ = ReportEndAsync();
    }

    private async Task ReadAsync(IHandleEventListener listener)
    {
        while (await wire.ReadAsync() is { } frame)
        {
            if (HandshakeOrigin.Read(frame) is { } claim && claim != wire.Peer.ToString())
                throw new InvalidDataException($"{wire.Peer} claims to be {claim}");
            listener.Notify(new InboundPayload(UnsafeByteOperations.UnsafeWrap(frame)));
        }
    }

    /// <summary>Akka may start to listen late, or never if its system has ended.</summary>
    private async Task ReportEndAsync() => (await ReadHandlerSource.Task).Notify(new Disassociated(DisassociateInfo.Unknown));
}
