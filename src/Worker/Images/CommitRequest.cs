using Orchestrator.Files.Archives;

namespace Orchestrator.Worker.Images;

/// <summary>A request for an image that consists of another one and the files that were written on top of it.</summary>
internal sealed record CommitRequest
{
    /// <summary>The other image.</summary>
    public required string ImageId { get; init; }

    /// <summary>The overlay's upper directory.</summary>
    public required string Upper { get; init; }

    /// <summary>Whether a path, relative to <see cref="Upper"/>, does not belong to the layer.</summary>
    public required Func<string, bool> Skip { get; init; }

    /// <summary>Changes an entry before it is written to the layer.</summary>
    public Func<TarEntry, TarEntry> Adapt { get; init; } = entry => entry;

    public required ImageConfig Config { get; init; }
    public required string ContainerId { get; init; }

    /// <summary>The new image's name; null: it gets only an ID.</summary>
    public string? Reference { get; init; }

    public string Comment { get; init; } = "";
    public string Author { get; init; } = "";

    /// <summary>Changes <see cref="Config"/> for the new image (<c>commit --change</c>).</summary>
    public Func<ImageConfig, ImageConfig> ChangeConfig { get; init; } = config => config;
}
