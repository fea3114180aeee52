using Orchestrator.Cli.Output;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Cli.Commands.Images;

/// <summary>The table of <c>images --tree</c>: each image, and below it the platforms for which this host has it.</summary>
internal static class ImageTree
{
    /// <param name="platform">The daemon's platform: daemons of 0.1.0 have images only for it, and do not report it with them.</param>
    internal static string Render(IReadOnlyList<ImageSummary> images, string platform, Screen? screen)
    {
        var lines = new List<IReadOnlyList<string>> { (string[])["IMAGE", "ID", "DISK USAGE", "EXTRA"] };
        foreach (var image in images)
        {
            var names = ImageRow.From(image)
                .Select(r => r.Tag == "<none>" ? r.Repository == "<none>" ? "<untagged>" : r.Repository : $"{r.Repository}:{r.Tag}")
                .ToList();
            var (id, size, used) = (CellFormat.Id(image.Id, noTrunc: false), Humanized.Size(image.Size), image.Containers > 0 ? "U" : "");
            lines.AddRange(names.Select(name => (IReadOnlyList<string>)[name, id, size, used]));
            var parts = (image.Manifests ?? []).Where(m => m.ImageData is not null).ToList();
            if (parts.Count < 2)
                lines.Add([$"└─ {(parts is [{ ImageData.Platform: var only }] ? Name(only) : platform)}", id, size, used]);
            else
                lines.AddRange(parts.Select((part, i) => Row(part, isLast: i == parts.Count - 1)));
        }

        return screen is null ? TextTable.Render(lines) : TerminalTable.Render(lines, screen, ["ID"]);
    }

    private static IReadOnlyList<string> Row(ImageManifestSummary part, bool isLast) =>
    [
        $"{(isLast ? "└─" : "├─")} {Name(part.ImageData!.Platform)}", CellFormat.Id(part.Id, noTrunc: false), Humanized.Size(part.Size.Total),
        part.ImageData.Containers.Count > 0 ? "U" : "",
    ];

    private static string Name(DistributionPlatform platform) =>
        $"{platform.Os}/{platform.Architecture}{(string.IsNullOrEmpty(platform.Variant) ? "" : "/" + platform.Variant)}";
}
