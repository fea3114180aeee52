using Microsoft.Extensions.Logging;
using Orchestrator.Linux;
using Orchestrator.Shared.Model;

namespace Orchestrator.Worker.Engine.Containers.Logs.Archive;

/// <summary>Keeps the logs of tasks whose containers were removed, in a folder for each service's id.</summary>
/// <remarks>
/// All facts about a log are in the name of its folder, and a log enters the archive by hard links and one rename before its container is
/// deleted. So the archive has no record that a crash could leave half written, and it needs no sync.
/// </remarks>
public sealed class TaskLogArchive(string root, ILogger log)
{
    private readonly Lock guard = new();
    private readonly Dictionary<TaskId, TaskLog> logs = [];
    private readonly Dictionary<string, List<StoredGap>> gaps = new(StringComparer.Ordinal);
    private bool isLoaded;

    /// <summary>Changes with each log that is added.</summary>
    internal int Additions { get; private set; }

    internal List<TaskLog> List()
    {
        using var held = Open();
        return [.. logs.Values];
    }

    internal TaskLog? Find(TaskId task)
    {
        using var held = Open();
        return logs.GetValueOrDefault(task);
    }

    internal List<StoredGap> GapsOf(ServiceId service)
    {
        using var held = Open();
        return [.. gaps.GetValueOrDefault(service.Value) ?? []];
    }

    /// <summary>The ids of the services with a log or a gap.</summary>
    internal List<string> ListServices()
    {
        using var held = Open();
        return [.. gaps.Keys.Union(logs.Values.Select(one => one.Task.Service.Value), StringComparer.Ordinal)];
    }

    /// <summary>Takes over the log of a container that is about to be deleted. A failure becomes a gap: the container has to go.</summary>
    internal void Add(TaskLog ofContainer, DateTimeOffset now)
    {
        try
        {
            using var held = Open();
            if (!logs.ContainsKey(ofContainer.Task.Id) && ArchiveFiles.Link(ofContainer, root) is { } archived)
            {
                logs.Add(archived.Task.Id, archived);
                Additions++;
            }
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            log.LogNotArchived(ofContainer.Task.Id, failure.Message);
            lock (guard)
                AddGap(ofContainer.Task.Service, new(LogLoss.NotArchived, ofContainer.From, now));
        }
    }

    /// <summary>Gives up the logs beyond the limits. Only the clean-up calls it.</summary>
    internal void Trim(LogRetention limits, DateTimeOffset now, CancellationToken stop)
    {
        foreach (var step in LogRetentionPlan.Plan(List(), limits, now))
        {
            stop.ThrowIfCancellationRequested();
            var shortened = step.KeptBytes > 0 ? TryShorten(step) : null;
            lock (guard)
            {
                if (!logs.Remove(step.Log.Task.Id))
                    continue; // the archive was cleared
                if (shortened is null)
                    AddGap(step.Log.Task.Service, new(step.Loss, step.Log.From, step.Log.To));
                else
                    logs.Add(shortened.Task.Id, shortened);
            }

            FileTree.Delete(step.Log.Folder);
        }
    }

    /// <summary>Deletes all that the archive has of these services.</summary>
    internal void Remove(IEnumerable<string> services)
    {
        foreach (var service in services)
        {
            using var held = Open();
            foreach (var one in logs.Values.Where(one => one.Task.Service.Value == service).ToList())
                logs.Remove(one.Task.Id);
            gaps.Remove(service);
            FileTree.Delete(Path.Combine(root, service));
        }
    }

    private TaskLog? TryShorten(LogTrim step)
    {
        try
        {
            return ArchiveFiles.CopyEnd(step.Log with { Cut = step.Loss }, step.KeptBytes - TaskLog.MaxOverhead, root);
        }
        catch (Exception failure) when (failure is IOException or InvalidDataException)
        {
            log.LogNotArchived(step.Log.Task.Id, failure.Message);
            return null;
        }
    }

    /// <summary>A gap that cannot be written is still known until the daemon ends.</summary>
    private void AddGap(ServiceId service, StoredGap gap)
    {
        if (!gaps.TryGetValue(service.Value, out var known))
            gaps[service.Value] = known = [];
        var joined = known.FindAll(gap.Joins);
        var merged = joined.Aggregate(gap, (all, one) => all.Join(one));
        known.RemoveAll(joined.Contains);
        known.Add(merged);
        try
        {
            var folder = ArchiveFiles.CreateServiceFolder(root, service);
            File.WriteAllBytes(Path.Combine(folder, merged.FileName), []);
            foreach (var old in joined.Where(old => old != merged))
                File.Delete(Path.Combine(folder, old.FileName));
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            log.LogGapNotStored(service, failure.Message);
        }
    }

    /// <summary>Takes the lock. The first call reads the folders, and deletes what a crash has left.</summary>
    private Lock.Scope Open()
    {
        lock (guard)
        {
            if (!isLoaded)
                Load();
            isLoaded = true;
        }

        return guard.EnterScope();
    }

    private void Load()
    {
        logs.Clear();
        foreach (var service in Directory.Exists(root) ? Directory.GetDirectories(root) : [])
        {
            gaps[Path.GetFileName(service)] =
                [.. Directory.GetFiles(service).Select(file => StoredGap.Parse(Path.GetFileName(file))).OfType<StoredGap>()];
            foreach (var folder in Directory.GetDirectories(service))
            {
                // A crash after a log was shortened leaves both versions. Each is complete until the deletion of the longer one begins.
                if (TaskLog.Parse(folder) is not { } found || logs.GetValueOrDefault(found.Task.Id)?.Bytes <= found.Bytes)
                {
                    FileTree.Delete(folder);
                    continue;
                }

                if (logs.Remove(found.Task.Id, out var longer))
                    FileTree.Delete(longer.Folder);
                logs.Add(found.Task.Id, found);
            }
        }
    }
}
