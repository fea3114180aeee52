using System.Globalization;
using Orchestrator.Tests.Histories;
using Orchestrator.Tests.Histories.Model;
using Orchestrator.Tests.Histories.Site;

namespace Orchestrator.Tests.Acceptance.Histories;

/// <summary>The scripts that read and change the site's folder in a real container. They contain no single quote.</summary>
internal static class LabSite
{
    /// <summary>Comes before the listing in the output of <see cref="ListScript"/>.</summary>
    internal const string Heading = "the site has:";

    /// <summary>Prints the inode of the main process's open file, and then a line for each entry. A bar stands for a line break.</summary>
    internal const string ListScript = $"""
        [ -d /app/{Targets.Site} ] || exit 0
        {ComposeFile.EnterSite}
        echo "{Heading}$(if [ -L /proc/1/fd/3 ]; then stat -L -c %i /proc/1/fd/3; fi)"
        for name in $(find . -mindepth 1); do
            stat=$(stat -c "%n %i %u:%g %a" $name)
            if [ -d $name ]; then echo "$stat"; else echo "$stat $(tr "\n" "|" <$name)"; fi
        done
        """;

    internal static FolderListing ParseListing(string output)
    {
        var lines = output.Split('\n');
        var found = from line in lines[1..^1]
                    let fields = line.Split(' ', 5)
                    let content = fields.ElementAtOrDefault(4)?.Replace('|', '\n')
                    select (fields[0]["./".Length..], ParseInode(fields[1]), new FolderEntry(content, fields[2], fields[3]));
        return FolderListing.Create([.. found], lines[0] == "" ? null : ParseInode(lines[0]));
    }

    /// <summary>Ends when the main process has acted. It repeats the signal, which a process 1 ignores until it has set its trap.</summary>
    internal static string FormatRequest(FileAct act) => $"""
        cat >{ComposeFile.ActFile}.new <<"END"
        {ComposeFile.EnterSite}; {act.Command}
        END
        mv {ComposeFile.ActFile}.new {ComposeFile.ActFile}
        while [ -e {ComposeFile.ActFile} ]; do kill -USR2 1; sleep 0.05; done
        """;

    private static ulong ParseInode(string text) => ulong.Parse(text, CultureInfo.InvariantCulture);
}
