<!--
  Keeps types in the release binary that Akka finds by name: actors, extensions, and what its configuration and its code name.
  AkkaRootsTests reads Akka's assemblies and says which one is missing here. Only their constructors are called by reflection. If all
  members were kept, .NET would also keep what reflection needs of each collection in the program, and allocate a part of it at every start.
  Akka chooses a mailbox by interfaces, which are kept whole.
-->
<linker>
  <assembly fullname="Akka">
    <namespace fullname="Akka.Tools.MatchHandler" />
    <type fullname="Akka.Actor.ActorIdentity"><method name=".ctor" /></type>
    <type fullname="Akka.Actor.ActorSelectionMessage"><method name=".ctor" /></type>
    <type fullname="Akka.Actor.CoordinatedShutdownExtension"><method name=".ctor" /></type>
    <type fullname="Akka.Actor.DefaultSupervisorStrategy"><method name=".ctor" /></type>
    <type fullname="Akka.Actor.EventStreamActor"><method name=".ctor" /></type>
    <type fullname="Akka.Actor.GuardianActor"><method name=".ctor" /></type>
    <type fullname="Akka.Actor.HashedWheelTimerScheduler"><method name=".ctor" /></type>
    <type fullname="Akka.Actor.IActorRef" preserve="nothing" />
    <type fullname="Akka.Actor.IWithBoundedStash" />
    <type fullname="Akka.Actor.IWithStash" />
    <type fullname="Akka.Actor.IWithUnboundedStash" />
    <type fullname="Akka.Actor.Identify"><method name=".ctor" /></type>
    <type fullname="Akka.Actor.InboxActor"><method name=".ctor" /></type>
    <type fullname="Akka.Actor.IntentionalRestart"><method name=".ctor" /></type>
    <type fullname="Akka.Actor.Kill"><method name=".ctor" /></type>
    <type fullname="Akka.Actor.LocalActorRefProvider"><method name=".ctor" /></type>
    <type fullname="Akka.Actor.LocalScope"><method name=".ctor" /></type>
    <type fullname="Akka.Actor.PoisonPill"><method name=".ctor" /></type>
    <type fullname="Akka.Actor.Props/EmptyActor"><method name=".ctor" /></type>
    <type fullname="Akka.Actor.RemoteScope"><method name=".ctor" /></type>
    <type fullname="Akka.Actor.Settings"><method name=".ctor" /></type>
    <type fullname="Akka.Actor.Status/Failure"><method name=".ctor" /></type>
    <type fullname="Akka.Actor.Status/Success"><method name=".ctor" /></type>
    <type fullname="Akka.Actor.StoppingSupervisorStrategy"><method name=".ctor" /></type>
    <type fullname="Akka.Actor.SupervisorStrategyConfigurator"><method name=".ctor" /></type>
    <type fullname="Akka.Actor.SystemGuardianActor"><method name=".ctor" /></type>
    <type fullname="Akka.Dispatch.BoundedDequeBasedMailbox"><method name=".ctor" /></type>
    <type fullname="Akka.Dispatch.BoundedMailbox"><method name=".ctor" /></type>
    <type fullname="Akka.Dispatch.ChannelTaskSchedulerProvider"><method name=".ctor" /></type>
    <type fullname="Akka.Dispatch.FutureActor"><method name=".ctor" /></type>
    <type fullname="Akka.Dispatch.IBoundedDequeBasedMessageQueueSemantics" preserve="nothing" />
    <type fullname="Akka.Dispatch.IBoundedMessageQueueSemantics" preserve="nothing" />
    <type fullname="Akka.Dispatch.IDequeBasedMessageQueueSemantics" preserve="nothing" />
    <type fullname="Akka.Dispatch.IMultipleConsumerSemantics" preserve="nothing" />
    <type fullname="Akka.Dispatch.IProducesMessageQueue`1" />
    <type fullname="Akka.Dispatch.IRequiresMessageQueue`1" />
    <type fullname="Akka.Dispatch.IUnboundedDequeBasedMessageQueueSemantics" preserve="nothing" />
    <type fullname="Akka.Dispatch.IUnboundedMessageQueueSemantics" preserve="nothing" />
    <type fullname="Akka.Dispatch.SysMsg.SystemMessage"><method name=".ctor" /></type>
    <type fullname="Akka.Dispatch.UnboundedDequeBasedMailbox"><method name=".ctor" /></type>
    <type fullname="Akka.Dispatch.UnboundedMailbox"><method name=".ctor" /></type>
    <type fullname="Akka.Event.AddressTerminatedTopicProvider"><method name=".ctor" /></type>
    <type fullname="Akka.Event.DeadLetterListener"><method name=".ctor" /></type>
    <type fullname="Akka.Event.DefaultLogger"><method name=".ctor" /></type>
    <type fullname="Akka.Event.EventStreamUnsubscriber"><method name=".ctor" /></type>
    <type fullname="Akka.Event.ILoggerMessageQueueSemantics" preserve="nothing" />
    <type fullname="Akka.Event.LoggerMailboxType"><method name=".ctor" /></type>
    <type fullname="Akka.Event.LoggingBus/UnhandledMessageForwarder"><method name=".ctor" /></type>
    <type fullname="Akka.Event.SemanticLogMessageFormatter"><method name=".ctor" /></type>
    <type fullname="Akka.Event.TraceLogger"><method name=".ctor" /></type>
    <type fullname="Akka.Routing.BroadcastGroup"><method name=".ctor" /></type>
    <type fullname="Akka.Routing.BroadcastPool"><method name=".ctor" /></type>
    <type fullname="Akka.Routing.ConsistentHashingGroup"><method name=".ctor" /></type>
    <type fullname="Akka.Routing.ConsistentHashingPool"><method name=".ctor" /></type>
    <type fullname="Akka.Routing.DefaultResizer"><method name=".ctor" /></type>
    <type fullname="Akka.Routing.FromConfig"><method name=".ctor" /></type>
    <type fullname="Akka.Routing.NoRouter"><method name=".ctor" /></type>
    <type fullname="Akka.Routing.RandomGroup"><method name=".ctor" /></type>
    <type fullname="Akka.Routing.RandomPool"><method name=".ctor" /></type>
    <type fullname="Akka.Routing.ResizablePoolActor"><method name=".ctor" /></type>
    <type fullname="Akka.Routing.RoundRobinGroup"><method name=".ctor" /></type>
    <type fullname="Akka.Routing.RoundRobinPool"><method name=".ctor" /></type>
    <type fullname="Akka.Routing.RouterActor"><method name=".ctor" /></type>
    <type fullname="Akka.Routing.RouterPoolActor"><method name=".ctor" /></type>
    <type fullname="Akka.Routing.ScatterGatherFirstCompletedGroup"><method name=".ctor" /></type>
    <type fullname="Akka.Routing.ScatterGatherFirstCompletedPool"><method name=".ctor" /></type>
    <type fullname="Akka.Routing.SmallestMailboxPool"><method name=".ctor" /></type>
    <type fullname="Akka.Routing.TailChoppingGroup"><method name=".ctor" /></type>
    <type fullname="Akka.Routing.TailChoppingPool"><method name=".ctor" /></type>
    <type fullname="Akka.Serialization.ByteArraySerializer"><method name=".ctor" /></type>
    <type fullname="Akka.Serialization.NullSerializer"><method name=".ctor" /></type>
    <type fullname="Akka.Serialization.NewtonSoftJsonSerializer" preserve="nothing" />
  </assembly>
  <assembly fullname="Akka.Remote">
    <type fullname="Akka.Remote.AddressUidExtension"><method name=".ctor" /></type>
    <type fullname="Akka.Remote.DaemonMsgCreate"><method name=".ctor" /></type>
    <type fullname="Akka.Remote.DeadlineFailureDetector"><method name=".ctor" /></type>
    <type fullname="Akka.Remote.EndpointManager"><method name=".ctor" /></type>
    <type fullname="Akka.Remote.EndpointReader"><method name=".ctor" /></type>
    <type fullname="Akka.Remote.EndpointWriter"><method name=".ctor" /></type>
    <type fullname="Akka.Remote.PhiAccrualFailureDetector"><method name=".ctor" /></type>
    <type fullname="Akka.Remote.RARP"><method name=".ctor" /></type>
    <type fullname="Akka.Remote.ReliableDeliverySupervisor"><method name=".ctor" /></type>
    <type fullname="Akka.Remote.RemoteActorRefProvider"><method name=".ctor" /></type>
    <type fullname="Akka.Remote.RemoteActorRefProvider/RemotingTerminator"><method name=".ctor" /></type>
    <type fullname="Akka.Remote.RemoteDeploymentWatcher"><method name=".ctor" /></type>
    <type fullname="Akka.Remote.RemoteMetricsExtension"><method name=".ctor" /></type>
    <type fullname="Akka.Remote.RemoteWatcher"><method name=".ctor" /></type>
    <type fullname="Akka.Remote.RemoteWatcher/Heartbeat"><method name=".ctor" /></type>
    <type fullname="Akka.Remote.RemoteWatcher/HeartbeatRsp"><method name=".ctor" /></type>
    <type fullname="Akka.Remote.Serialization.ActorPathThreadLocalCache"><method name=".ctor" /></type>
    <type fullname="Akka.Remote.Serialization.ActorRefResolveThreadLocalCache"><method name=".ctor" /></type>
    <type fullname="Akka.Remote.Serialization.AddressThreadLocalCache"><method name=".ctor" /></type>
    <type fullname="Akka.Remote.Serialization.DaemonMsgCreateSerializer"><method name=".ctor" /></type>
    <type fullname="Akka.Remote.Serialization.MessageContainerSerializer"><method name=".ctor" /></type>
    <type fullname="Akka.Remote.Serialization.MiscMessageSerializer"><method name=".ctor" /></type>
    <type fullname="Akka.Remote.Serialization.PrimitiveSerializers"><method name=".ctor" /></type>
    <type fullname="Akka.Remote.Serialization.ProtobufSerializer"><method name=".ctor" /></type>
    <type fullname="Akka.Remote.Serialization.SystemMessageSerializer"><method name=".ctor" /></type>
    <type fullname="Akka.Remote.Transport.AkkaProtocolManager"><method name=".ctor" /></type>
    <type fullname="Akka.Remote.Transport.FailureInjectorProvider"><method name=".ctor" /></type>
    <type fullname="Akka.Remote.Transport.ProtocolStateActor"><method name=".ctor" /></type>
    <type fullname="Akka.Remote.Transport.ThrottledAssociation"><method name=".ctor" /></type>
    <type fullname="Akka.Remote.Transport.ThrottlerManager"><method name=".ctor" /></type>
    <type fullname="Akka.Remote.Transport.ThrottlerProvider"><method name=".ctor" /></type>
    <type fullname="Akka.Remote.Transport.TransportAdaptersExtension"><method name=".ctor" /></type>
    <type fullname="Akka.Remote.TransportSupervisor"><method name=".ctor" /></type>
  </assembly>
  <assembly fullname="Akka.Cluster">
    <type fullname="Akka.Cluster.AutoDown"><method name=".ctor" /></type>
    <type fullname="Akka.Cluster.Cluster"><method name=".ctor" /></type>
    <type fullname="Akka.Cluster.ClusterActorRefProvider"><method name=".ctor" /></type>
    <type fullname="Akka.Cluster.ClusterCoreDaemon"><method name=".ctor" /></type>
    <type fullname="Akka.Cluster.ClusterCoreSupervisor"><method name=".ctor" /></type>
    <type fullname="Akka.Cluster.ClusterDaemon"><method name=".ctor" /></type>
    <type fullname="Akka.Cluster.ClusterDomainEventPublisher"><method name=".ctor" /></type>
    <type fullname="Akka.Cluster.ClusterExtension"><method name=".ctor" /></type>
    <type fullname="Akka.Cluster.ClusterHeartbeatReceiver"><method name=".ctor" /></type>
    <type fullname="Akka.Cluster.ClusterHeartbeatSender"><method name=".ctor" /></type>
    <type fullname="Akka.Cluster.ClusterHeartbeatSender/Heartbeat"><method name=".ctor" /></type>
    <type fullname="Akka.Cluster.ClusterHeartbeatSender/HeartbeatRsp"><method name=".ctor" /></type>
    <type fullname="Akka.Cluster.ClusterReadView/EventBusListener"><method name=".ctor" /></type>
    <type fullname="Akka.Cluster.ClusterRemoteWatcher"><method name=".ctor" /></type>
    <type fullname="Akka.Cluster.ClusterUserAction/Down"><method name=".ctor" /></type>
    <type fullname="Akka.Cluster.ClusterUserAction/Leave"><method name=".ctor" /></type>
    <type fullname="Akka.Cluster.CoordinatedShutdownLeave"><method name=".ctor" /></type>
    <type fullname="Akka.Cluster.FirstSeedNodeProcess"><method name=".ctor" /></type>
    <type fullname="Akka.Cluster.GossipEnvelope"><method name=".ctor" /></type>
    <type fullname="Akka.Cluster.GossipStatus"><method name=".ctor" /></type>
    <type fullname="Akka.Cluster.IClusterMessage" preserve="nothing" />
    <type fullname="Akka.Cluster.IDowningProvider" preserve="nothing" />
    <type fullname="Akka.Cluster.InternalClusterAction/ExitingConfirmed"><method name=".ctor" /></type>
    <type fullname="Akka.Cluster.InternalClusterAction/InitJoin"><method name=".ctor" /></type>
    <type fullname="Akka.Cluster.InternalClusterAction/InitJoinAck"><method name=".ctor" /></type>
    <type fullname="Akka.Cluster.InternalClusterAction/InitJoinNack"><method name=".ctor" /></type>
    <type fullname="Akka.Cluster.InternalClusterAction/Join"><method name=".ctor" /></type>
    <type fullname="Akka.Cluster.InternalClusterAction/Welcome"><method name=".ctor" /></type>
    <type fullname="Akka.Cluster.JoinSeedNodeProcess"><method name=".ctor" /></type>
    <type fullname="Akka.Cluster.NoDowning"><method name=".ctor" /></type>
    <type fullname="Akka.Cluster.OnMemberStatusChangedListener"><method name=".ctor" /></type>
    <type fullname="Akka.Cluster.Serialization.ClusterMessageSerializer"><method name=".ctor" /></type>
    <type fullname="Akka.Cluster.Serialization.ReliableDeliverySerializer"><method name=".ctor" /></type>
    <type fullname="Akka.Cluster.SplitBrainDecider"><method name=".ctor" /></type>
    <type fullname="Akka.Cluster.SplitBrainResolver"><method name=".ctor" /></type>
  </assembly>
  <assembly fullname="Orchestrator.Manager">
    <type fullname="Orchestrator.Manager.Gossip.NoSerializer"><method name=".ctor" /></type>
    <type fullname="Orchestrator.Manager.Gossip.WireTransport"><method name=".ctor" /></type>
  </assembly>
</linker>
