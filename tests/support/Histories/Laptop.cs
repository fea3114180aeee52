using Orchestrator.Linux;
using Orchestrator.Tests.Histories.Model;

namespace Orchestrator.Tests.Histories;

/// <summary>The checkouts of a project, in a folder that no node sees.</summary>
internal sealed class Laptop(string folder) : IDisposable
{
    private readonly string top = Directory.CreateDirectory(folder).FullName;
    private Dictionary<string, string> saved = [];
    private (string Checkout, string Names) committed;

    internal string LocateCheckout(Project project) => $"{top}/checkout{project.CheckoutNumber}";

    /// <summary>Changes only the files that differ, as an editor would. Returns the path of the Compose file.</summary>
    internal async Task<string> SaveAsync(Project project, (string Compose, string? Settings) texts)
    {
        var checkout = LocateCheckout(project);
        var composePath = project.IsFileMoved ? "deploy/compose.yml" : "compose.yml";

        // A database's pages and a picture are binary, by which a deploy tells them from code.
        var files = project.MountedFiles.ToDictionary(
            file => $"{checkout}/{Locate(project, file.Key)}", file => $"{file.Value}\n{(Project.IsData(file.Key) ? "\0" : "")}");
        files[$"{checkout}/{composePath}"] = texts.Compose;
        if (texts.Settings is not null)
            files[$"{checkout}/{Path.ChangeExtension(composePath, "orch.yml")}"] = texts.Settings;
        if (project.HasGit)
            files[$"{checkout}/.gitignore"] = string.Join('\n', ListIgnored(project));

        foreach (var path in saved.Keys.Except(files.Keys))
            Delete(path);
        foreach (var (path, content) in files.Except(saved))
        {
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            await File.WriteAllTextAsync(path, content);
        }

        saved = files;
        if (project.HasGit)
        {
            var tracked = project.MountedFiles.Where(file => project.IsTracked(file.Key)).Select(file => Locate(project, file.Key));
            await CommitAsync(checkout, $".gitignore {composePath} {string.Join(' ', tracked)}");
        }

        return $"{checkout}/{composePath}";
    }

    public void Dispose() => FileTree.Delete(top);

    /// <summary>Starting Git costs more than a simulated deploy, so an edit stays uncommitted until a file is added or removed.</summary>
    private async Task CommitAsync(string checkout, string names)
    {
        if (committed == (checkout, names))
            return;
        committed = (checkout, names);
        var script = $"""
            cd {checkout}; export GIT_CONFIG_GLOBAL=/dev/null
            if [ -d .git ]; then git read-tree --empty; else git init -q --template=; fi
            git add {names}
            exec git -c user.name=test -c user.email=test@example.invalid -c maintenance.auto=false commit -q --allow-empty -m change
            """;
        (await Shell.RunAsync("sh", ["-ec", script])).Succeeded();
    }

    private static IEnumerable<string> ListIgnored(Project project)
    {
        yield return "vendor\ndist";
        var data = project.Mounts.Values.Where(mount => mount.Kind == SourceKind.Checkout && Targets.IsForData(mount.Target));
        foreach (var mount in project.IgnoresData ? data : [])
            yield return mount.Target == Targets.Uploads ? $"/{mount.Source}/*\n!.gitkeep" : $"/{mount.Source}";
    }

    private static string Locate(Project project, string path)
    {
        var mount = project.Mounts[Targets.FromPath(path)];
        return mount.Source + path[mount.Path.Length..];
    }

    /// <summary>Like Git, it leaves no empty folder.</summary>
    private void Delete(string path)
    {
        FileTree.Delete(path);
        var parent = Path.GetDirectoryName(path)!;
        if (parent != top && !Directory.EnumerateFileSystemEntries(parent).Any())
            Delete(parent);
    }
}
