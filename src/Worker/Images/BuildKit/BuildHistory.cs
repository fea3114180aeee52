using System.Collections.Immutable;
using System.IO.Compression;
using System.Security.Cryptography;
using System.Text;
using Google.Protobuf;
using Orchestrator.Worker.Images.BuildKit.Messages;
using Orchestrator.Worker.Images.Content;

namespace Orchestrator.Worker.Images.BuildKit;

/// <summary>
/// The last builds that ended, with their progress and output. Each has two files in <paramref name="root"/>: the record, and the log,
/// which is read only when a client asks for it.
/// </summary>
internal sealed class BuildHistory(string root)
{
    /// <summary>As many as buildx shows.</summary>
    private const int MaxRecords = 50;

    private const string RecordSuffix = ".build";
    private const string LogSuffix = ".log";

    private readonly Lock gate = new();
    private ImmutableDictionary<string, HistoryRecord>? records;

    /// <summary>Newest first.</summary>
    internal IEnumerable<HistoryRecord> All
    {
        get
        {
            lock (gate)
                return Newest();
        }
    }

    internal void Add(HistoryRecord record, IEnumerable<StatusResponse> progress)
    {
        lock (gate)
        {
            PrivateFolder.Make(root);
            using (var log = new MemoryStream())
            {
                using (var packed = new GZipStream(log, CompressionLevel.Fastest, leaveOpen: true))
                {
                    foreach (var part in progress)
                        part.WriteDelimitedTo(packed);
                }
                DurableFile.Write(PathOf(record.Ref, LogSuffix), log.GetBuffer().AsSpan(0, (int)log.Length));
            }
            Write(record);
            foreach (var old in Newest().Where(r => !r.Pinned).Skip(MaxRecords))
                Remove(old.Ref);
        }
    }

    /// <summary>The progress of a build from its beginning; null: the history does not have the build.</summary>
    internal IReadOnlyList<StatusResponse>? LogOf(string reference)
    {
        lock (gate)
        {
            if (!Loaded().ContainsKey(reference))
                return null;
            using var packed = new GZipStream(File.OpenRead(PathOf(reference, LogSuffix)), CompressionMode.Decompress);
            using var log = new MemoryStream();
            packed.CopyTo(log);
            log.Position = 0;
            var parts = new List<StatusResponse>();
            while (log.Position < log.Length)
                parts.Add(StatusResponse.Parser.ParseDelimitedFrom(log));
            return parts;
        }
    }

    /// <summary>A pinned build stays until it is deleted. Returns false if the history does not have the build.</summary>
    internal bool Pin(string reference, bool isPinned)
    {
        lock (gate)
        {
            if (!Loaded().TryGetValue(reference, out var record))
                return false;
            Write(new(record) { Pinned = isPinned });
            return true;
        }
    }

    /// <summary>Returns false if the history does not have the build.</summary>
    internal bool Delete(string reference)
    {
        lock (gate)
            return Loaded().ContainsKey(reference) && Remove(reference);
    }

    private List<HistoryRecord> Newest() => [.. Loaded().Values.OrderByDescending(r => r.Created.ToDateTimeOffset())];

    private void Write(HistoryRecord record)
    {
        DurableFile.Write(PathOf(record.Ref, RecordSuffix), record.ToByteArray());
        records = Loaded().SetItem(record.Ref, record);
    }

    private bool Remove(string reference)
    {
        File.Delete(PathOf(reference, RecordSuffix)); // first: a log without a record is deleted when the history is read
        File.Delete(PathOf(reference, LogSuffix));
        records = Loaded().Remove(reference);
        return true;
    }

    private ImmutableDictionary<string, HistoryRecord> Loaded() =>
        records ??= Directory.Exists(root) ? Read() : ImmutableDictionary<string, HistoryRecord>.Empty;

    private ImmutableDictionary<string, HistoryRecord> Read()
    {
        var found = ImmutableDictionary.CreateBuilder<string, HistoryRecord>(StringComparer.Ordinal);
        foreach (var path in Directory.GetFiles(root, "*" + RecordSuffix))
        {
            try
            {
                var record = HistoryRecord.Parser.ParseFrom(File.ReadAllBytes(path));
                found[record.Ref] = record;
            }
            catch (InvalidProtocolBufferException)
            {
                // A damaged file is deleted below. Nothing depends on the history.
            }
        }
        var known = found.Keys.SelectMany(r => (string[])[PathOf(r, RecordSuffix), PathOf(r, LogSuffix)]).ToHashSet(StringComparer.Ordinal);
        foreach (var leftover in Directory.GetFiles(root).Where(f => !known.Contains(f)))
            File.Delete(leftover);
        return found.ToImmutable();
    }

    /// <summary>The client chooses the names of builds, so files are named after their hashes.</summary>
    private string PathOf(string reference, string suffix) =>
        Path.Combine(root, Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(reference))) + suffix);
}
