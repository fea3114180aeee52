using Akka.Actor;
using Akka.Configuration;
using Akka.Serialization;

namespace Orchestrator.Manager.Gossip;

/// <summary>
/// A serialiser that refuses everything. It is used for types without a serialiser of their own, which are never sent. Akka's default would
/// create any class that a peer names.
/// </summary>
/// <remarks>Akka creates it by reflection.</remarks>
internal sealed class NoSerializer(ExtendedActorSystem system, Config settings) : Serializer(system)
{
    public Config Settings => settings;

    public override int Identifier => 1; // the number of Newtonsoft's serialiser, which this one replaces

    public override bool IncludeManifest => false;

    public override byte[] ToBinary(object obj) => throw new NotSupportedException($"{obj.GetType()} is not sent to other managers");

    public override object FromBinary(byte[] bytes, Type type) =>
        throw new NotSupportedException("a message without a serialiser of its own");
}
