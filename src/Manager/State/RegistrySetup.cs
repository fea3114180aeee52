using System.Collections.Immutable;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.State;

/// <summary>The settings and tokens of the cluster's registry.</summary>
/// <param name="Spec">Null: the registry is off.</param>
public sealed record RegistrySetup(RegistrySpec? Spec)
{
    /// <summary>While the registry is off: its last <see cref="RegistrySpec.Strict"/>.</summary>
    public bool? WasStrict { get; init; }

    /// <summary>In ordinal order of their ids.</summary>
    public IReadOnlyList<RegistryToken> Tokens { get; init => field = value ?? []; } = [];
}

/// <summary>A repository of the cluster's registry. It exists while it has a manifest.</summary>
public sealed record Repository(string Name)
{
    internal static ImmutableSortedDictionary<string, Repository> None { get; } = ImmutableSortedDictionary.Create<string, Repository>(
        StringComparer.Ordinal);

    /// <summary>By digest.</summary>
    public ImmutableSortedDictionary<string, RegistryManifest> Manifests { get; init; } =
        ImmutableSortedDictionary.Create<string, RegistryManifest>(StringComparer.Ordinal);

    /// <summary>The digest that each tag leads to.</summary>
    public ImmutableSortedDictionary<string, string> Tags { get; init; } = ImmutableSortedDictionary.Create<string, string>(
        StringComparer.Ordinal);

    /// <summary>The manifest that a tag or digest leads to; null: none.</summary>
    public RegistryManifest? Find(string reference) =>
        Manifests.GetValueOrDefault(reference.Contains(':') ? reference : Tags.GetValueOrDefault(reference, ""));
}

/// <summary>A client's change to the registry, for the audit trail.</summary>
/// <param name="Type">What was changed: <c>registry</c>, <c>registry-token</c> or <c>registry-image</c>.</param>
internal sealed record RegistryChange(string Type, string Id, string Name);

/// <summary>A manifest in a snapshot, with its tags.</summary>
internal sealed record StoredManifest(string Repository, RegistryManifest Manifest)
{
    public IReadOnlyList<string> Tags { get; init => field = value ?? []; } = [];
}
