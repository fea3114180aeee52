using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace Orchestrator.Worker.Images.Content;

/// <summary>The layers that one holder (a container) uses: an image's layers by diff ID, bottom first.</summary>
internal sealed record LayerLease(string HolderId, string ImageId, ImmutableArray<string> DiffIds)
{
    internal string ToLine() => $"+ {HolderId} {ImageId} {string.Join(' ', DiffIds)}".TrimEnd() + "\n";
}

/// <summary>
/// Records which container uses which layers, for the deletion of unused ones after a restart. The file has a line for each holder. When a
/// holder is removed, its line is crossed out in place, which needs no disk space. There is no fsync, because every container's start
/// writes here: a killed daemon loses nothing, and after a power cut recovery acquires the layers again for each container that it finds.
/// </summary>
internal sealed class LayerLeaseStore(string path) : IDisposable
{
    private const long CompactAt = 1 << 20;

    private readonly Lock gate = new();
    private readonly ConcurrentDictionary<string, LayerLease> all = new(StringComparer.Ordinal);
    private Dictionary<string, long> offsets = new(StringComparer.Ordinal); // where in the file each holder's line begins
    private long end;
    private SafeFileHandle? log;

    internal ICollection<LayerLease> All => all.Values;

    internal void Load()
    {
        lock (gate)
        {
            if (File.Exists(path))
            {
                Read();
                log = Open();
                RandomAccess.SetLength(log, end);
            }

            Compact();
        }
    }

    internal LayerLease? Find(string holderId) => all.GetValueOrDefault(holderId);

    internal void Put(LayerLease holding)
    {
        if (holding.HolderId.Length == 0 || holding.HolderId.Any(char.IsWhiteSpace))
            throw new ArgumentException($"\"{holding.HolderId}\" is not a valid holder ID", nameof(holding));
        lock (gate)
        {
            if (all.TryGetValue(holding.HolderId, out var old) && old.ImageId == holding.ImageId)
                return;
            var offset = Append(holding.ToLine());
            if (offsets.TryGetValue(holding.HolderId, out var before))
                Strike(before);
            offsets[holding.HolderId] = offset;
            all[holding.HolderId] = holding;
            if (end > CompactAt)
                Compact();
        }
    }

    internal bool Remove(string holderId)
    {
        lock (gate)
        {
            if (!offsets.TryGetValue(holderId, out var offset))
                return false;
            Strike(offset);
            offsets.Remove(holderId);
            return all.TryRemove(holderId, out _);
        }
    }

    public void Dispose()
    {
        lock (gate)
            log?.Dispose();
    }

    private SafeFileHandle Log => log ?? throw new InvalidOperationException("the holders were not loaded");

    private void Strike(long offset) => RandomAccess.Write(Log, "#"u8, offset);

    private long Append(string line)
    {
        var offset = end;
        try
        {
            RandomAccess.Write(Log, Encoding.ASCII.GetBytes(line), offset);
        }
        catch (IOException)
        {
            // An incomplete line would make the next one unreadable.
            RandomAccess.SetLength(Log, offset);
            throw;
        }

        end += line.Length;
        return offset;
    }

    /// <summary>Reads the file. Text after the last newline was being written when the machine stopped, and is ignored.</summary>
    private void Read()
    {
        var text = File.ReadAllText(path, Encoding.ASCII);
        for (int lineEnd; (lineEnd = text.IndexOf('\n', (int)end)) >= 0; end = lineEnd + 1)
        {
            var words = text[(int)end..lineEnd].Split(' ');
            if (words is not ["+", var holder, var image, .. var diffIds] || !Digests.IsValid(image) || !diffIds.All(Digests.IsValid))
                continue;
            all[holder] = new(holder, image, [.. diffIds]);
            offsets[holder] = end;
        }
    }

    /// <summary>Writes the file again without the lines of removed holders. If the disk is full, the file stays as it is.</summary>
    private void Compact()
    {
        var text = new StringBuilder();
        var written = new Dictionary<string, long>(StringComparer.Ordinal);
        foreach (var holding in all.Values)
        {
            written[holding.HolderId] = text.Length;
            text.Append(holding.ToLine());
        }

        try
        {
            DurableFile.Write(path, Encoding.ASCII.GetBytes(text.ToString()));
        }
        catch (IOException) when (log is not null)
        {
            return;
        }

        log?.Dispose();
        log = Open();
        (offsets, end) = (written, text.Length);
    }

    private SafeFileHandle Open() => File.OpenHandle(path, FileMode.Open, FileAccess.Write, FileShare.ReadWrite);
}
