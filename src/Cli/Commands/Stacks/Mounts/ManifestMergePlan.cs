using Orchestrator.Shared.Model.Paths;

namespace Orchestrator.Cli.Commands.Stacks.Mounts;

/// <summary>Adds to the files of a checkout those of earlier deploys that it cannot be expected to have.</summary>
internal static class ManifestMergePlan
{
    /// <param name="skipped">The names that were not read, with all below them.</param>
    internal static FileManifest Plan(FileManifest? deployed, IEnumerable<FileEntry> found, IReadOnlySet<string> skipped)
    {
        var next = found.ToDictionary(entry => entry.Name, StringComparer.Ordinal);
        var before = (deployed ?? new()).ByName();
        foreach (var old in before.Values.Where(old => !next.ContainsKey(old.Name)).ToList())
        {
            var above = Ancestors(old.Name).ToList();
            var stays = old.Origin != FileOrigin.Project || above.Append(old.Name).Any(skipped.Contains);
            if (!stays || above.Exists(name => next.GetValueOrDefault(name) is { Kind: not FileEntryKind.Directory }))
                continue;
            foreach (var name in above.Append(old.Name))
                next.TryAdd(name, before[name]);
        }

        return FileManifest.From(next.Values);
    }

    /// <summary>The directories above a name, up to the top folder.</summary>
    internal static IEnumerable<string> Ancestors(string name)
    {
        while (name.Length > 0)
            yield return name = FileManifest.ParentOf(name);
    }
}
