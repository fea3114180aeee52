using Akka.Actor;
using Akka.Cluster;
using Akka.Event;
using Akka.Remote;
using Microsoft.Extensions.Logging;

namespace Orchestrator.Manager.Gossip;

/// <summary>Records what Akka reports about the managers, and logs its warnings.</summary>
internal sealed class GossipWatcher(MemberTable members, TaskCompletionSource<string> ended, ILogger log) : UntypedActor
{
    protected override void PreStart()
    {
        Akka.Cluster.Cluster.Get(Context.System).Subscribe(
            Self, ClusterEvent.SubscriptionInitialStateMode.InitialStateAsEvents, typeof(ClusterEvent.IMemberEvent), typeof(
                ClusterEvent.IReachabilityEvent));
        Context.System.EventStream.Subscribe(Self, typeof(Warning));
        Context.System.EventStream.Subscribe(Self, typeof(Error));
        Context.System.EventStream.Subscribe(Self, typeof(ThisActorSystemQuarantinedEvent));
    }

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case ClusterEvent.IMemberEvent change:
                Write(change.Member, heard: null);
                break;
            case ClusterEvent.ReachabilityEvent change:
                Write(change.Member, change is ClusterEvent.ReachableMember);
                break;
            case ThisActorSystemQuarantinedEvent:
                ended.TrySetResult("another manager considers this one gone");
                break;
            case LogEvent logEvent:
                log.AkkaMessage(logEvent.ToString());
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    /// <param name="heard">Null: unchanged.</param>
    private void Write(Member member, bool? heard)
    {
        if (Incarnation.Parse(member.Address.Host) is not { } incarnation)
            return;
        if (member.Status is MemberStatus.Down or MemberStatus.Removed)
            members.Forget(incarnation);
        else
            members.Write(incarnation, heard, member.Status is MemberStatus.Leaving or MemberStatus.Exiting, member.AppVersion.Version);
    }

    /// <summary>Creates the actor with a function, so that Akka neither compiles an expression nor looks for a constructor.</summary>
    internal sealed class ActorProducer(MemberTable members, TaskCompletionSource<string> ended, ILogger log) : IIndirectActorProducer
    {
        public Type ActorType => typeof(GossipWatcher);

        public ActorBase Produce() => new GossipWatcher(members, ended, log);

        public void Release(ActorBase actor)
        {
        }
    }
}
