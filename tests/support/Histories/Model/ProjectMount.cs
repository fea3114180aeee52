namespace Orchestrator.Tests.Histories.Model;

/// <summary>The targets of the project's mounts below <c>/app</c>. The model names each file by its path there: <c>src/index</c>.</summary>
internal static class Targets
{
    internal const string Code = "src";
    internal const string Settings = "site.conf";
    internal const string Assets = "dist";
    internal const string Uploads = "uploads";
    internal const string Database = "db";
    internal const string Site = "www";

    internal static string FromPath(string path) => path.Split('/')[0];

    /// <summary>The user means the checkout's files there as data. Only the model knows that.</summary>
    internal static bool IsForData(string target) => target is Uploads or Database;

    /// <summary>The service that writes there.</summary>
    internal static string Writer(string target) => target == Database ? "db" : "web";
}

internal enum SourceKind
{
    Checkout,
    NodePath,
    NamedVolume,
    AnonymousVolume,
    ImageVolume,
}

/// <param name="Path">A target, or one file in it.</param>
internal sealed record ProjectMount(string Path, SourceKind Kind, string Source = "")
{
    internal bool IsReadOnly { get; init; }

    /// <summary><c>data: follow</c></summary>
    internal bool Follows { get; init; }

    /// <summary><c>data: shared</c></summary>
    internal bool IsShared { get; init; }

    /// <summary><c>sync: [vendor]</c></summary>
    internal bool SyncsVendor { get; init; }

    /// <summary><c>moved_from</c></summary>
    internal string? MovedFrom { get; init; }

    internal string Target => Targets.FromPath(Path);

    internal bool Contains(string path) => $"{path}/".StartsWith($"{Path}/", StringComparison.Ordinal);
}
