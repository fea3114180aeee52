using Akka.Actor;
using Akka.Configuration;
using Akka.Remote.Transport;

namespace Orchestrator.Manager.Gossip;

/// <summary>
/// Akka.Remote transport that carries frames in calls to the cluster port, without a port, TLS and threads of its own. An address is
/// <c>akka.wire://orch@INCARNATION:1</c>; <see cref="WireSetup"/> knows how to reach the node of an incarnation.
/// </summary>
internal sealed class WireTransport : Transport
{
    internal const int MaxBytes = 1 << 20;
    private readonly WireSetup setup;

    /// <remarks>Akka calls it by reflection.</remarks>
    public WireTransport(ActorSystem system, Config config)
    {
        System = system;
        Config = config;
        SchemeIdentifier = "wire";
        MaximumPayloadBytes = MaxBytes;
        setup = system.Settings.Setup.Get<WireSetup>().Value;
    }

    public override Task<(Address, TaskCompletionSource<IAssociationEventListener>)> Listen()
    {
        var listener = new TaskCompletionSource<IAssociationEventListener>(TaskCreationOptions.RunContinuationsAsynchronously);
        setup.Serve(async wire =>
        {
            var handle = new WireHandle(AddressOf(setup.Self), AddressOf(wire.Peer), wire, setup.Log);
            (await listener.Task).Notify(new InboundAssociation(handle));
            await handle.Ended;
        });
        return Task.FromResult((AddressOf(setup.Self), listener));
    }

    public override bool IsResponsibleFor(Address remote) => true;

    public override async Task<AssociationHandle> Associate(Address remote)
    {
        if (Incarnation.Parse(remote.Host) is not { } incarnation)
            throw new InvalidAssociationException($"{remote} is not the address of a manager");
        try
        {
            return new WireHandle(AddressOf(setup.Self), remote, await setup.DialAsync(incarnation), setup.Log);
        }
        catch (Exception lost) when (lost is not InvalidAssociationException)
        {
            throw new InvalidAssociationException($"{remote.Host}: {lost.Message}", lost);
        }
    }

    /// <summary>The connections end together with their incarnation.</summary>
    public override Task<bool> Shutdown() => Task.FromResult(true);

    private Address AddressOf(Incarnation incarnation) => new(SchemeIdentifier, System.Name, incarnation.ToString(), 1);
}
