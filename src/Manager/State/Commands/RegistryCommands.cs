using System.Text.Json.Serialization;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.State.Commands;

// Commands about the cluster's registry.

/// <summary>Switches the registry on, changes its settings, or switches it off.</summary>
/// <param name="Spec">Null: off. The repositories stay.</param>
internal sealed record SetRegistry(RegistrySpec? Spec) : Command;

/// <summary>Stores a new access token for the cluster's registry.</summary>
internal sealed record CreateRegistryToken(RegistryToken Token) : Command;

/// <summary>Revokes an access token of the cluster's registry.</summary>
internal sealed record RemoveRegistryToken(string Id) : Command;

/// <summary>Adds a manifest to a repository and moves tags to it.</summary>
internal sealed record PutManifest(string Repository, RegistryManifest Manifest) : Command
{
    public IReadOnlyList<string> Tags { get; init => field = value ?? []; } = [];
}

/// <summary>Removes a tag, or a manifest with its tags.</summary>
/// <param name="Reference">A tag or a digest.</param>
/// <param name="Cascade">Also removes what nothing else leads to afterwards: the tag's manifest, the manifests that an index names, and the
/// signatures of removed manifests.</param>
internal sealed record RemoveManifest(string Repository, string Reference, [property: JsonPropertyName("Whole")] bool Cascade = false)
    : Command;
