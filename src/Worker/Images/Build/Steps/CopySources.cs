using Orchestrator.Files;
using Orchestrator.Linux;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Images.Build.Dockerfile;
using Orchestrator.Worker.Images.Unpack;

namespace Orchestrator.Worker.Images.Build.Steps;

/// <summary>A file or directory that a source of COPY or ADD matches.</summary>
/// <param name="Name">Its path below the destination: its name, or with <c>--parents</c> also its directories.</param>
/// <param name="Top">The directory that <paramref name="Name"/> is relative to.</param>
internal sealed record FoundSource(CopySource Source, ViewNode Node, string Name, string Top = "");

/// <summary>Finds the files that the sources of a COPY or ADD match.</summary>
internal static class CopySources
{
    /// <summary>A link is followed, but keeps its own name. A pattern may match nothing, as in <c>COPY .npmrc* ./</c>.</summary>
    /// <exception cref="ImageException">A source that is not a pattern does not exist.</exception>
    internal static List<FoundSource> Find(CopyArguments request) =>
        [.. request.Sources.SelectMany(s => Find(s, request))
            .Where(f => Keeps(f, request))];

    private static IEnumerable<FoundSource> Find(CopySource source, CopyArguments request)
    {
        request.Stop.ThrowIfCancellationRequested();
        return request.KeepsParents ? WithParents(source, request) : Named(source, request);
    }

    internal static ImageException Failed(CopyArguments request, string why) => ImageException.Invalid($"{request.Keyword} failed: {why}");

    /// <summary>The parts of a path below the context's root. As with BuildKit, <c>..</c> above the root stays at the root.</summary>
    private static string[] Parts(string path) => ConfigChanges.Join(null, path).Split('/', StringSplitOptions.RemoveEmptyEntries);

    private static IEnumerable<FoundSource> Named(CopySource source, CopyArguments request)
    {
        var parts = source.IsLiteral ? [source.Path] : Parts(source.Path);
        if (!source.IsLiteral && PathPattern.HasMagic(source.Path))
            return Match(source.From, source.From.Find("")!, parts).Select(m => new FoundSource(source, m.Node, m.Name));
        return source.From.Find(string.Join('/', parts)) is { } node
            ? [new(source, node, parts.LastOrDefault() ?? "")]
            : throw Missing(source, request);
    }

    private static bool Keeps(FoundSource found, CopyArguments request) =>
        found.Node.Status.Kind == FileKind.Directory || !request.Excluded.Excludes(found.Name);

    private static IEnumerable<(ViewNode Node, string Name)> Match(LayeredView from, ViewNode folder, ReadOnlyMemory<string> parts)
    {
        var pattern = PathPattern.Compile(parts.Span[0]);
        foreach (var name in LayeredView.List(folder).Where(n => pattern.IsMatch(n)))
        {
            if (from.Find(Under(folder.Path, name)) is not { } node)
                continue;
            if (parts.Length == 1)
            {
                yield return (node, name);
                continue;
            }
            if (node.Status.Kind != FileKind.Directory)
                continue;
            foreach (var below in Match(from, node, parts[1..]))
                yield return below;
        }
    }

    private static IEnumerable<FoundSource> WithParents(CopySource source, CopyArguments request)
    {
        var pivot = source.Path.IndexOf("/./", StringComparison.Ordinal);
        var top = source.From.Find(string.Join('/', pivot < 0 ? [] : Parts(source.Path[..pivot]))) ?? throw Missing(source, request);
        var path = string.Join('/', Parts(pivot < 0 ? source.Path : source.Path[(pivot + 3)..]));
        if (!PathPattern.HasMagic(path))
            return [new(source, source.From.Find(Under(top.Path, path)) ?? throw Missing(source, request), path, top.Path)];
        var pattern = PathPattern.Compile(path);
        return Below(source.From, top, "").Where(f => pattern.IsMatch(f.Name))
            .Select(f => new FoundSource(source, f.Node, f.Name, top.Path));
    }

    private static IEnumerable<(ViewNode Node, string Name)> Below(LayeredView from, ViewNode folder, string prefix)
    {
        foreach (var name in LayeredView.List(folder))
        {
            var node = from.FindLink(Under(folder.Path, name))!;
            var path = Under(prefix, name);
            yield return (node, path);
            foreach (var inner in node.Status.Kind == FileKind.Directory ? Below(from, node, path) : [])
                yield return inner;
        }
    }

    private static ImageException Missing(CopySource source, CopyArguments request)
    {
        var outside = source.Path.StartsWith("..", StringComparison.Ordinal)
            ? $" (paths begin at the root of the build context, so this is /{string.Join('/', Parts(source.Path))})"
            : "";
        return Failed(
            request, $"file not found in build context or excluded by .dockerignore: stat {source.Path}: file does not exist{outside}");
    }

    private static string Under(string parent, string leaf) => parent.Length == 0 ? leaf : leaf.Length == 0 ? parent : $"{parent}/{leaf}";
}
