using System.Collections.Immutable;
using Orchestrator.Linux;
using Orchestrator.Worker.Engine.Containers.Files;
using Orchestrator.Worker.Images.Unpack;

namespace Orchestrator.Worker.Engine.Containers;

/// <summary>Copies a directory of an image: content, owners, modes, times and attributes, links as links.</summary>
internal static class ImageDirectoryCopier
{
    /// <summary>False when the image has no directory at the path; the directory's own owner and mode count as content.</summary>
    internal static bool CopyTo(ImmutableArray<string> lowers, string path, string into)
    {
        if (new LayeredView(lowers).Find(path) is not { Status.Kind: FileKind.Directory } top)
            return false;
        using var unpacker = new LayerUnpacker(into, WhiteoutMode.Keep);
        foreach (var (entry, host) in ViewEntries.From(top, ""))
        {
            using var content = entry.Size > 0 ? FileOps.OpenForReading(host) : Stream.Null;
            unpacker.Apply(entry, content);
        }

        unpacker.Finish();
        return true;
    }
}
