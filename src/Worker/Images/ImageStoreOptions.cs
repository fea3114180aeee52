using Microsoft.Extensions.Logging.Abstractions;
using Orchestrator.Shared.Hosting;

namespace Orchestrator.Worker.Images;

/// <summary>The settings of an <see cref="ImageStore"/>.</summary>
public sealed record ImageStoreOptions
{
    /// <summary>The daemon's data root; the store uses <c>content/</c>, <c>layers/</c> and <c>registry/</c> below it.</summary>
    public required string DataRoot { get; init; }

    /// <summary>Receives records that cannot be read.</summary>
    public CorruptRecordStore Unreadable { get => field ?? new(CorruptRecordStore.FolderOf(DataRoot), NullLogger.Instance); init; }

    /// <summary>The settings for calls to registries.</summary>
    public Registry.RegistryClientSettings Registries { get; init; } = new();

    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>Called for each change after it is on disk; must not block.</summary>
    public Action<ImageEvent> OnEvent { get; init; } = _ => { };
}
