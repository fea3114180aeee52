using System.Text.Json;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Model.Json.Contracts;

namespace Orchestrator.Shared.Model;

/// <summary>An opaque identifier: on the wire a plain JSON string.</summary>
public interface IIdentifier<TSelf> where TSelf : struct, IIdentifier<TSelf>
{
    /// <summary>The text as JSON and tables show it.</summary>
    string Value { get; }

    /// <summary>Takes the text as it is; identifiers are never normalised.</summary>
    static abstract TSelf From(string value);
}

/// <summary>Identifies a service: 25 characters of base 36, as Swarm's.</summary>
[JsonAs(typeof(IdContract<ServiceId>))]
public readonly record struct ServiceId(string Value) : IIdentifier<ServiceId>, IComparable<ServiceId>
{
    public static ServiceId From(string value) => new(value);
    public int CompareTo(ServiceId other) => string.CompareOrdinal(Value, other.Value);
    public override string ToString() => Value;
}

/// <summary>Identifies a task: 25 characters of base 36, as Swarm's.</summary>
[JsonAs(typeof(IdContract<TaskId>))]
public readonly record struct TaskId(string Value) : IIdentifier<TaskId>, IComparable<TaskId>
{
    public static TaskId From(string value) => new(value);
    public int CompareTo(TaskId other) => string.CompareOrdinal(Value, other.Value);
    public override string ToString() => Value;
}

/// <summary>Identifies a node of the cluster: 25 characters of base 36, as Swarm's.</summary>
[JsonAs(typeof(IdContract<NodeId>))]
public readonly record struct NodeId(string Value) : IIdentifier<NodeId>, IComparable<NodeId>
{
    public static NodeId From(string value) => new(value);
    public int CompareTo(NodeId other) => string.CompareOrdinal(Value, other.Value);
    public override string ToString() => Value;
}

/// <summary>Identifies a network: 25 characters of base 36 in a cluster, 64 hex digits on one host.</summary>
[JsonAs(typeof(IdContract<NetworkId>))]
public readonly record struct NetworkId(string Value) : IIdentifier<NetworkId>, IComparable<NetworkId>
{
    public static NetworkId From(string value) => new(value);
    public int CompareTo(NetworkId other) => string.CompareOrdinal(Value, other.Value);
    public override string ToString() => Value;
}

/// <summary>Reads and writes an identifier as a JSON string, as a value and as a property name.</summary>
public sealed class IdContract<T>() : JsonContract(typeof(T)) where T : struct, IIdentifier<T>
{
    public override object Zero { get; } = default(T);

    public override object ParseKey(string name) => T.From(name);

    protected override object ReadValue(ref Utf8JsonReader reader) =>
        T.From(reader.TokenType == JsonTokenType.Null ? "" : ReadString(ref reader));

    protected override void WriteValue(Utf8JsonWriter writer, object value) => writer.WriteStringValue(((T)value).Value ?? "");
}
