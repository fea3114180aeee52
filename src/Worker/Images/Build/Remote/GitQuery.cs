using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Worker.Images.Build.Remote;

/// <summary>Reads the options in a repository's URL, as in <c>https://HOST/NAME.git?tag=v1&amp;keep-git-dir=1</c>.</summary>
internal static class GitQuery
{
    /// <exception cref="ImageException">An option is unknown, has a wrong value, or contradicts another one.</exception>
    internal static RemoteSource Apply(RemoteSource source, string query)
    {
        var seen = new HashSet<string>(StringComparer.Ordinal);
        foreach (var option in query.Split('&', StringSplitOptions.RemoveEmptyEntries))
        {
            var equals = option.IndexOf('=', StringComparison.Ordinal);
            var name = equals < 0 ? option : option[..equals];
            var value = equals < 0 ? "" : Uri.UnescapeDataString(option[(equals + 1)..]);
            if (!seen.Add(name))
                throw Wrong(source, $"'{name}' is given twice");
            if (value.Length == 0 && name is not ("keep-git-dir" or "submodules" or "fetch-by-commit"))
                throw Wrong(source, $"'{name}' has no value");
            source = name switch
            {
                "ref" => At(source, value),
                "tag" => At(source, Below("refs/tags/", value)),
                "branch" => At(source, Below("refs/heads/", value)),
                "subdir" => In(source, value.Trim('/')),
                "checksum" or "commit" => source with { Commit = value },
                "keep-git-dir" => source with { KeepsHistory = Switch(source, name, value) },
                "submodules" => source with { HasSubmodules = Switch(source, name, value) },
                "fetch-by-commit" => source with { IsFetchedByCommit = Switch(source, name, value) },
                "mtime" => value == "checkout" ? source : throw Wrong(source, $"mtime={value} is not supported, only checkout is"),
                _ => throw Wrong(source, $"unexpected query '{name}'"),
            };
        }
        return source;
    }

    private static RemoteSource At(RemoteSource source, string reference) => source.Reference.Length == 0 || source.Reference == reference
        ? source with { Reference = reference }
        : throw Wrong(source, $"there are two references, {source.Reference} and {reference}");

    private static RemoteSource In(RemoteSource source, string folder) => source.Folder.Length == 0 || source.Folder == folder
        ? source with { Folder = folder }
        : throw Wrong(source, $"there are two folders, {source.Folder} and {folder}");

    private static string Below(string prefix, string name) => name.StartsWith(prefix, StringComparison.Ordinal) ? name : prefix + name;

    private static bool Switch(RemoteSource source, string name, string value) => value switch
    {
        "" or "1" or "t" or "T" or "true" or "TRUE" or "True" => true,
        "0" or "f" or "F" or "false" or "FALSE" or "False" => false,
        _ => throw Wrong(source, $"{name}={value} is neither true nor false"),
    };

    private static ImageException Wrong(RemoteSource source, string why) =>
        ImageException.Invalid($"invalid Git URL {source.ShownUrl}: {why}");
}
