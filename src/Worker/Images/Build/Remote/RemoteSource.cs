using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Worker.Images.Build.Remote;

/// <summary>Something that ADD or a build context takes from another host.</summary>
/// <param name="Url">Without the parts after <c>?</c> and <c>#</c>, if it is a Git repository.</param>
internal sealed record RemoteSource(string Url, bool IsGit)
{
    /// <summary>A branch, tag or commit; empty: the repository's default branch.</summary>
    public string Reference { get; init; } = "";

    /// <summary>The folder of the repository to take; empty: all of it.</summary>
    public string Folder { get; init; } = "";

    /// <summary>The commit that it must be, or the beginning of its hash; null: any.</summary>
    public string? Commit { get; init; }

    /// <summary>Takes <see cref="Commit"/> from the server, whatever the reference leads to now.</summary>
    public bool IsFetchedByCommit { get; init; }

    /// <summary>Whether the folder <c>.git</c> stays; null: the instruction decides.</summary>
    public bool? KeepsHistory { get; init; }

    /// <summary>The socket of the SSH agent for git; null: the build has none.</summary>
    public string? Agent { get; init; }

    public bool HasSubmodules { get; init; } = true;

    /// <summary>Whether the files of Git LFS replace their pointers. A build's own sources keep the pointers.</summary>
    public bool HasLfsFiles { get; init; }

    /// <summary>The URL for messages.</summary>
    internal string ShownUrl => Shown(Url);

    /// <summary>A URL without the password or token before its host, for messages and statements.</summary>
    internal static string Shown(string url) =>
        Uri.TryCreate(url, UriKind.Absolute, out var address) && address is { Scheme: "http" or "https", UserInfo.Length: > 0 }
            ? address.GetComponents(UriComponents.AbsoluteUri & ~UriComponents.UserInfo, UriFormat.UriEscaped)
            : url;

    /// <summary>The name of a downloaded file, as BuildKit chooses it.</summary>
    internal string FileName => Uri.TryCreate(Url, UriKind.Absolute, out var uri)
        && Path.GetFileName(Uri.UnescapeDataString(uri.AbsolutePath)) is { Length: > 0 } name and not ("." or "..")
        ? name
        : "__unnamed__";

    /// <exception cref="ImageException">The text is a path, or its options are wrong.</exception>
    internal static RemoteSource Demand(string text) =>
        Parse(text) ?? throw ImageException.Invalid($"'{text}' is neither a URL nor a Git repository");

    /// <summary>
    /// Reads <c>http(s)://…</c>, or a repository: <c>https://HOST/NAME.git</c>, <c>git://</c>, <c>ssh://</c> and <c>git@HOST:NAME</c>, each
    /// with <c>#REF:FOLDER</c>. Null: a path.
    /// </summary>
    /// <exception cref="ImageException">The URL of a repository has wrong options.</exception>
    internal static RemoteSource? Parse(string text)
    {
        var isWeb = text.StartsWith("http://", StringComparison.OrdinalIgnoreCase)
            || text.StartsWith("https://", StringComparison.OrdinalIgnoreCase);
        var parts = text.Split('#', 2);
        var isGit = text.StartsWith("git://", StringComparison.Ordinal) || text.StartsWith("ssh://", StringComparison.Ordinal)
            || text.StartsWith("git@", StringComparison.Ordinal)
            || (isWeb && parts[0].Split('?')[0].EndsWith(".git", StringComparison.Ordinal));
        if (!isGit)
            return isWeb ? new(text, IsGit: false) : null;
        var wanted = parts.Length > 1 ? parts[1].Split(':', 2) : [""];
        var url = isWeb ? parts[0].Split('?', 2) : [parts[0]];
        var source = new RemoteSource(url[0], IsGit: true) { Reference = wanted[0], Folder = wanted.Length > 1 ? wanted[1].Trim('/') : "" };
        return url.Length > 1 ? GitQuery.Apply(source, url[1]) : source;
    }
}
