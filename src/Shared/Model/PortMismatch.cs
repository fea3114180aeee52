using System.Text.Json.Serialization;

namespace Orchestrator.Shared.Model;

/// <summary>The difference between a service's published ports and those on which a task's program listens. Not in Docker's API.</summary>
/// <remarks>Ports are written as <c>80/tcp</c>. The node shortens long lists.</remarks>
public sealed record PortMismatch
{
    /// <summary>The target ports on which no client can reach the program.</summary>
    public IReadOnlyList<string> Closed { get; init => field = value ?? []; } = [];

    /// <summary>The ports on which clients can reach the program, published or not.</summary>
    public IReadOnlyList<string> Open { get; init => field = value ?? []; } = [];

    /// <summary>The closed ports on which the program listens only on the container's loopback address, or in the other family.</summary>
    public IReadOnlyList<string> LocalOnly { get; init => field = value ?? []; } = [];

    /// <summary>Every published port is closed, and no route reaches the program on another one.</summary>
    public bool IsTotal { get; init; }

    /// <summary>An update has changed a closed port's target, and the program still listens on the former one.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool IsOnFormerTarget { get; init; }

    /// <summary>The program has begun to listen, but not where clients are sent. One that listens nowhere may only be slow.</summary>
    [JsonIgnore] public bool IsWrongPort => IsOnFormerTarget || (IsTotal && Open.Count + LocalOnly.Count > 0);

    /// <summary>The mismatch as a predicate of the service or task: <c>listens on 80/tcp, not on 8000/tcp</c>.</summary>
    public string Describe() =>
        LocalOnly.Count > 0
            ? $"listens on {List(LocalOnly)} only on localhost or in the other IP family: it must listen on 0.0.0.0, or on [::] if it has only IPv6"
        : Open.Count > 0 ? $"listens on {List(Open)}, not on {List(Closed)}"
        : $"does not listen on {List(Closed)}, nor on any other port";

    public bool Equals(PortMismatch? other) => other is not null && (IsTotal, IsOnFormerTarget) == (other.IsTotal, other.IsOnFormerTarget)
        && Closed.SequenceEqual(other.Closed) && Open.SequenceEqual(other.Open) && LocalOnly.SequenceEqual(other.LocalOnly);

    public override int GetHashCode() => HashCode.Combine(IsTotal, Closed.Count, Open.Count, LocalOnly.Count);

    private static string List(IReadOnlyList<string> ports) => string.Join(", ", ports);
}
