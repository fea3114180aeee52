using System.Text;
using Orchestrator.Files;
using Orchestrator.Shared.Model;

namespace Orchestrator.Cli.Commands.ProjectFiles;

/// <summary>A file, or a directory that Git ignores, with a change that a deploy holds back.</summary>
/// <param name="Name">Its path below the source, whose own name is empty.</param>
/// <param name="State">Any text that changes when the checkout changes the file again.</param>
internal sealed record HeldFile(HeldChange Change, string Name, string State = "");

/// <summary>Summarizes the held changes of one source for its record.</summary>
internal static class HeldBackPlan
{
    /// <summary>A database's directory stands for its files. So do other directories, as far up as the limits require.</summary>
    /// <param name="databases">The directories of databases.</param>
    internal static List<HeldPath> Summarize(IEnumerable<HeldFile> files, IReadOnlySet<string> databases) =>
    [
        .. from same in files.GroupBy(file => file.Change).OrderBy(same => same.Key)
           from below in Group([.. same], file => FileManifest.Ancestors(file.Name).LastOrDefault(databases.Contains) ?? file.Name)
           select new HeldPath(same.Key, below.Key) { Digest = Digest(below) },
    ];

    private static IEnumerable<IGrouping<string, HeldFile>> Group(List<HeldFile> files, Func<HeldFile, string> nameOf)
    {
        var named = files.ConvertAll(file => (File: file, Parts: nameOf(file).Split('/')));
        for (var depth = named.Max(one => one.Parts.Length); ; depth--)
        {
            var groups = named.ToLookup(one => string.Join('/', one.Parts.Take(depth)), one => one.File, StringComparer.Ordinal);
            if (groups.Count <= HeldPath.MaxPerChange && groups.All(below => below.Key.Length <= HeldPath.MaxNameLength))
                return groups.OrderBy(below => below.Key, StringComparer.Ordinal);
        }
    }

    private static string Digest(IEnumerable<HeldFile> files)
    {
        var hash = new ContentHash();
        foreach (var file in files.OrderBy(file => file.Name, StringComparer.Ordinal))
            hash.Append(Encoding.UTF8.GetBytes($"{file.Name}\0{file.State}\0"));
        return hash.Finish()[..HeldPath.DigestLength];
    }
}
