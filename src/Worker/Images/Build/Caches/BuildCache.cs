using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Orchestrator.Shared.Hosting;
using Orchestrator.Worker.Images.Content;

namespace Orchestrator.Worker.Images.Build.Caches;

/// <summary>The result of a step: its time, so that the same steps give the same image ID, and its layer if it has one.</summary>
internal sealed record CachedStep
{
    public required DateTimeOffset Created { get; init; }
    public string? DiffId { get; init; }
    public string? Blob { get; init; }
    public long Size { get; init; }

    /// <summary>The media type of the blob; null: a plain tar.</summary>
    public string? MediaType { get; init; }

    /// <inheritdoc cref="BuildRequest.IsForPreviews"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsForPreviews { get; init; }

    /// <summary>The time at which a build last used it, to the minute. It is the date of the step's file.</summary>
    [JsonIgnore]
    public DateTimeOffset Used { get; init; }

    internal BuiltLayer? Layer =>
        DiffId is null ? null : new(new() { MediaType = MediaType ?? MediaTypes.Layer, Digest = Blob!, Size = Size }, DiffId);
}

/// <summary>The build cache: results of steps by key, one file each. The layer of an entry is not deleted.</summary>
internal sealed class BuildCache(string root, TimeProvider time)
{
    private static readonly TimeSpan Precision = TimeSpan.FromMinutes(1);
    private readonly ConcurrentDictionary<string, CachedStep> steps = new(StringComparer.Ordinal);
    private long written;

    internal IEnumerable<string> DiffIds => steps.Values.Where(s => s.DiffId is not null).Select(s => s.DiffId!);
    internal IEnumerable<KeyValuePair<string, CachedStep>> Steps => steps;
    internal IEnumerable<string> Blobs => steps.Values.Where(s => s.Blob is not null).Select(s => s.Blob!);

    /// <summary>The key of a step: it depends on the steps before, on the instruction, and on what the step reads.</summary>
    internal static string Key(string parent, params ReadOnlySpan<string> parts)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        hash.AppendData(Encoding.UTF8.GetBytes(parent));
        foreach (var part in parts)
        {
            // Length first, so that different lists of parts never give the same bytes.
            var bytes = Encoding.UTF8.GetBytes(part);
            hash.AppendData(BitConverter.GetBytes(bytes.Length));
            hash.AppendData(bytes);
        }
        return Convert.ToHexStringLower(hash.GetHashAndReset());
    }

    internal void Load()
    {
        Directory.CreateDirectory(root);
        foreach (var file in Directory.GetFiles(root))
        {
            try
            {
                if (file.EndsWith(".json", StringComparison.Ordinal)
                    && BuildJson.CachedStep.Read(File.ReadAllBytes(file)) is { } step)
                {
                    steps[Path.GetFileNameWithoutExtension(file)] = step with { Used = new(File.GetLastWriteTimeUtc(file), TimeSpan.Zero) };
                    continue;
                }
            }
            catch (JsonException)
            {
                // The file was being written when the machine stopped. The step runs again.
            }
            File.Delete(file);
        }
    }

    internal CachedStep? Find(string key)
    {
        var now = time.GetUtcNow();
        if (steps.GetValueOrDefault(key) is not { } step)
            return null;
        if (now - step.Used >= Precision && steps.TryUpdate(key, step with { Used = now }, step))
        {
            try
            {
                File.SetLastWriteTimeUtc(PathOf(key), now.UtcDateTime);
            }
            catch (FileNotFoundException)
            {
                // It was pruned at this moment.
            }
        }

        return step;
    }

    /// <summary>Several builds may store the same step at the same time. The last one counts.</summary>
    internal void Put(string key, CachedStep step)
    {
        var bytes = BuildJson.CachedStep.Write(step);
        // A step that a power cut takes away runs again, which costs less than that each step waits for the disk.
        AtomicFile.ReplaceUnsynced(PathOf(key), bytes, $".{Interlocked.Increment(ref written)}.new");
        steps[key] = step with { Used = time.GetUtcNow() };
    }

    internal void Clear(Func<string, CachedStep, bool> goes)
    {
        foreach (var key in steps.Where(step => goes(step.Key, step.Value)).Select(step => step.Key))
        {
            if (steps.TryRemove(key, out _))
                File.Delete(PathOf(key));
        }
    }

    private string PathOf(string key) => Path.Combine(root, key + ".json");
}
