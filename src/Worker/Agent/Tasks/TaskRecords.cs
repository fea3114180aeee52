using System.Text.Json;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Worker.Agent.Tasks;

/// <summary>Keeps the agent's tasks across daemon restarts, in one file per task: the assignment with the last observed status.</summary>
/// <remarks>
/// The files are not synced to disk: after a crash of the machine none of the containers runs any more. No task waits for its record: if
/// the disk is full, a restarted agent gets its tasks from the manager. Only root reads them, because they have the environment.
/// </remarks>
/// <param name="root">The folder of the records; null: the agent keeps none.</param>
/// <param name="unreadable">Receives records that cannot be read.</param>
internal sealed class TaskRecords(string? root, CorruptRecordStore unreadable, LoopWork work)
{
    internal IReadOnlyList<TaskAssignment> Load()
    {
        if (root is null)
            return [];
        Directory.CreateDirectory(root);
        var tasks = new List<TaskAssignment>();
        foreach (var file in Directory.EnumerateFiles(root, "*.json").Order(StringComparer.Ordinal).ToList())
        {
            try
            {
                var read = ModelJson.Read<TaskAssignment>(File.ReadAllBytes(file));
                tasks.Add(read?.Task?.Id.Value == Path.GetFileNameWithoutExtension(file)
                    ? read
                    : throw new JsonException("it does not describe this task"));
            }
            catch (Exception damaged) when (!LoopWork.EndsProcess(damaged))
            {
                // The manager assigns the task again.
                unreadable.Move(file, $"task {Path.GetFileNameWithoutExtension(file)}", damaged.Message);
            }
        }

        return tasks;
    }

    internal void Save(TaskAssignment task)
    {
        if (root is null)
            return;
        work.Try(
            "recording a task", () => AtomicFile.ReplaceUnsynced(PathOf(task.Task.Id), ModelJson.Write(task), mode: AtomicFile.OwnerOnly));
    }

    internal void Delete(TaskId task)
    {
        if (root is not null)
            work.Try("forgetting a task", () => File.Delete(PathOf(task)));
    }

    private string PathOf(TaskId task) => Path.Combine(root!, task.Value + ".json");
}
