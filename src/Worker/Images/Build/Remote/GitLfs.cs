using Orchestrator.Files;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Worker.Images.Build.Remote;

/// <summary>Replaces the Git LFS pointers of a new checkout by their files, with the host's <c>git-lfs</c>.</summary>
internal static class GitLfs
{
    /// <summary>The option <c>--include</c> takes a list of patterns, and has no way to escape its separator.</summary>
    private const string PatternCharacters = ",*[]\\ ";

    /// <summary>Fetches the files in the source's folder, also those of submodules. Without a pointer there, it needs no git-lfs.</summary>
    /// <exception cref="ImageException">A file cannot be fetched.</exception>
    internal static async Task PullAsync(RemoteSource source, string checkout, CancellationToken stop)
    {
        var submodules = File.Exists(Path.Combine(checkout, ".gitmodules"))
            ? await ListAsync(checkout, "submodule", "--quiet", "foreach", "--recursive", """printf '%s\0' "$displaypath" """)
            : [];
        var wanted = Path.TrimEndingDirectorySeparator(GitCheckout.FindFolder(source, checkout));
        foreach (var repository in submodules.Prepend("").Select(name => Path.Join(checkout, name)))
        {
            if (!ProjectPath.Overlap(repository, wanted))
                continue;
            var folder = ProjectPath.Below(repository, wanted) ?? "";
            var names = await ListAsync(repository, "ls-files", "-z", "--", ":(attr:filter=lfs)");
            var paths = names.Where(name => FileManifest.IsIn(folder, name)).Select(name => Path.Join(repository, name));
            if (paths.FirstOrDefault(IsPointer) is not { } pointer)
                continue;
            if (ChildEnvironment.FindProgram("git-lfs") is null)
            {
                throw ImageException.Invalid(
                    $"{Path.GetRelativePath(checkout, pointer)} is stored in Git LFS: install the program git-lfs on every manager");
            }

            // Without its filter in the repository's settings, git-lfs leaves the pointers and succeeds.
            await GitCheckout.RunAsync(source, repository, ["lfs", "install", "--local", "--skip-repo"], stop);
            string[] only = folder.Length == 0 ? [] : [$"--include=/{ToPattern(folder)}"];
            await GitCheckout.RunAsync(source, repository, ["lfs", "pull", .. only], stop);
        }

        async Task<string[]> ListAsync(string repository, params string[] arguments) =>
            (await GitCheckout.RunAsync(source, repository, arguments, stop)).Split('\0', StringSplitOptions.RemoveEmptyEntries);
    }

    private static string ToPattern(string folder) =>
        string.Concat(folder.Select(letter => PatternCharacters.Contains(letter, StringComparison.Ordinal) ? '?' : letter));

    private static bool IsPointer(string path)
    {
        if (new FileInfo(path) is not { Exists: true, LinkTarget: null } file || !LfsPointer.HasSize(file.Length))
            return false;
        using var content = file.OpenRead();
        return LfsPointer.Matches(content);
    }
}
