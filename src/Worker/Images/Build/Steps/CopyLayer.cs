using System.Collections.Immutable;
using Orchestrator.Files.Archives;
using Orchestrator.Linux;
using Orchestrator.Worker.Images.Archives;

namespace Orchestrator.Worker.Images.Build.Steps;

/// <summary>Writes a layer with the entries that a <see cref="CopySelection"/> has selected.</summary>
internal static class CopyLayer
{
    internal static void Write(ImmutableArray<CopyItem> items, Stream to, CancellationToken stop, Func<TarEntry, TarEntry>? adapt = null)
    {
        adapt ??= entry => entry;
        var tar = new TarComposer(to);
        foreach (var (entry, host, archive) in items)
        {
            stop.ThrowIfCancellationRequested();
            if (archive is not null)
            {
                Unfold(host, archive, tar, adapt);
                continue;
            }
            using var content = host.Length > 0 ? FileOps.OpenForReading(host) : null;
            tar.Write(adapt(entry), content);
        }
        tar.Finish();
    }

    private static void Unfold(string archive, AddedArchive mapper, TarComposer tar, Func<TarEntry, TarEntry> adapt)
    {
        using var file = FileOps.OpenForReading(archive);
        using var plain = Compression.Open(file, Path.GetFileName(archive));
        var source = new TarScanner(plain);
        while (source.Next() is { } entry)
        {
            foreach (var placed in mapper.MapEntry(entry))
                tar.Write(adapt(placed), placed.Kind == TarKind.Regular ? source.Content : null);
        }
    }
}
