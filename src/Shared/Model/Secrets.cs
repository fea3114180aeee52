using System.Text.Json.Serialization;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Shared.Model;

/// <summary>The name, labels and bytes of a secret or config. No API response contains a secret's bytes.</summary>
public abstract record PayloadSpec : IWritesEmpty
{
    public string Name { get => field ?? ""; init; } = "";
    public IReadOnlyDictionary<string, string> Labels { get; init => field = value ?? Empty.Map; } = Empty.Map;
    /// <summary>Base64 in JSON; less than 500 KiB for a secret, than 1000 KiB for a config.</summary>
    public byte[]? Data { get; init; }
    /// <summary>Null, or <c>golang</c>: the data is a template that the task's host fills in.</summary>
    public LogDriver? Templating { get; init; }

    /// <summary>In a stack, empty data is an empty file, and absent data means the stored data.</summary>
    bool IWritesEmpty.WritesEmpty(object collection) => ReferenceEquals(collection, Data);
}

/// <summary>A secret's name, labels and data, and the request of <c>POST /secrets/create</c>.</summary>
public sealed record SecretSpec : PayloadSpec
{
    public LogDriver? Driver { get; init; }

    /// <summary>Without the bytes, which must not get into a log.</summary>
    public override string ToString() => $"secret {Name}";
}

/// <summary>A config's name, labels and data, and the request of <c>POST /configs/create</c>.</summary>
public sealed record ConfigSpec : PayloadSpec
{
    public override string ToString() => $"config {Name}";
}

/// <summary>Body of <c>PUT /orch/secrets/{id}/data</c> and <c>PUT /orch/configs/{id}/data</c>.</summary>
public sealed record PayloadData
{
    public byte[]? Data { get; init; }
}

/// <summary>A version of a secret or a config. Its bytes never change: other bytes make another version, with another id.</summary>
public abstract record StoredPayload
{
    [JsonPropertyName("ID")] public required string Id { get; init; }
    public ObjectVersion Version { get => field ?? new(0); init; } = new(0);
    public DateTimeOffset CreatedAt { get; init; }
    public DateTimeOffset UpdatedAt { get; init; }

    /// <summary>The spec of the secret or config.</summary>
    [JsonIgnore] public abstract PayloadSpec Content { get; }

    /// <summary><c>secret</c> or <c>config</c>.</summary>
    [JsonIgnore] public abstract string Noun { get; }
}

/// <summary>Confidential data that the cluster stores and gives to tasks as a file.</summary>
public sealed record Secret : StoredPayload
{
    public required SecretSpec Spec { get; init; }
    [JsonIgnore] public override PayloadSpec Content => Spec;
    [JsonIgnore] public override string Noun => "secret";
    public override string ToString() => $"secret {Spec.Name} ({Id})";
}

/// <summary>Non-confidential data that the cluster stores and gives to tasks as a file.</summary>
public sealed record Config : StoredPayload
{
    public required ConfigSpec Spec { get; init; }
    [JsonIgnore] public override PayloadSpec Content => Spec;
    [JsonIgnore] public override string Noun => "config";
    public override string ToString() => $"config {Spec.Name} ({Id})";
}
