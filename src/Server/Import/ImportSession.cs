using System.Collections.Concurrent;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands;
using Orchestrator.Cli.Output;
using Orchestrator.Server.Import.Sources;
using Orchestrator.Server.Import.Transfer;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Server.Import;

/// <summary>Both sides of an import and its record, for one run of the command.</summary>
internal sealed class ImportSession(Invocation call, ImportRecordFile file, ImportRecord record, DockerHosts docker, IImportSource source)
{
    private static readonly TimeSpan RemovalTimeout = TimeSpan.FromSeconds(30), RetryInterval = TimeSpan.FromMilliseconds(250);

    private readonly Lock output = new();
    private readonly ConcurrentDictionary<string, bool> warnings = new(StringComparer.Ordinal);

    internal Invocation Call => call;

    internal EngineClient Orch { get; } = call.Client;

    internal TimeProvider Time => call.Shell.Time;

    internal DockerHosts Docker => docker;

    internal IImportSource Source => source;

    internal ServiceControl Services => new(Orch, Time);

    internal ImportRecord Record { get; private set; } = record;

    internal HelperImage Helper { get; } = new(record.Id);

    /// <summary>Whether the exception comes from a daemon, a connection or a disk, and not from a fault of the program.</summary>
    internal static bool IsFailure(Exception e) => e is CommandException or EngineException or EngineUnreachableException or IOException
        or InvalidDataException or UnauthorizedAccessException;

    internal static string Describe(Exception e) => e is EngineException refused ? CommandLine.Message(refused) : e.Message;

    internal void Save(ImportRecord next)
    {
        file.Write(next);
        Record = next;
    }

    /// <summary>Ends the import for good.</summary>
    internal void Close() => file.Delete();

    internal void Report(string line) => Write(call.Shell.Out, line);

    /// <summary>A step that is repeated gives its warning once.</summary>
    internal void Warn(string line)
    {
        if (warnings.TryAdd(line, true))
            Write(call.Shell.Error, $"WARNING: {line}");
    }

    /// <summary>Deletes an object that the tasks of a removed service may still use.</summary>
    internal async Task DeleteWhenUnusedAsync(EngineClient client, string path, CancellationToken stop)
    {
        for (var began = Time.GetTimestamp(); ; await Task.Delay(RetryInterval, Time, stop))
        {
            try
            {
                await client.DeleteIfExistsAsync(path, stop);
                return;
            }
            catch (EngineException e)
            {
                if (Time.GetElapsedTime(began) < RemovalTimeout)
                    continue;
                Warn($"{path.TrimStart('/')} stays: {e.Message}");
                return;
            }
        }
    }

    /// <summary>
    /// Removes the temporary services, containers and images, also those of a run that was killed. A failure is a warning.
    /// </summary>
    internal async Task RemoveHelpersAsync()
    {
        var stop = CancellationToken.None;
        var image = $"/images/{Helper.Name}";
        await Task.WhenAll(
            TryAsync(async () =>
            {
                await Services.RemoveHelpersAsync(Helper, stop);
                await DeleteWhenUnusedAsync(Orch, image, stop);
            }),
            TryAsync(async () =>
            {
                if (Record.Project is null)
                    await new ServiceControl(docker.Main, Time).RemoveHelpersAsync(Helper, stop);
                await Concurrent.EachAsync(Record.HelperHosts, async host =>
                {
                    var path = OptionalObjects.Filtered("/containers/json", "label", Helper.Filter);
                    foreach (var container in await docker[host].GetAsync<IReadOnlyList<ContainerSummary>>(path, stop))
                        await docker[host].DeleteIfExistsAsync($"/containers/{container.Id}?force=1", stop);
                    await DeleteWhenUnusedAsync(docker[host], image, stop);
                });
            }));

        async Task TryAsync(Func<Task> remove)
        {
            try
            {
                await Task.Run(remove, stop);
            }
            catch (Exception e) when (IsFailure(e))
            {
                Warn($"temporary objects with the label {Helper.Filter} may be left: {Describe(e)}");
            }
        }
    }

    private void Write(TerminalWriter to, string line)
    {
        try
        {
            lock (output)
            {
                to.WriteLine($"{line}");
                to.Flush();
            }
        }
        catch (IOException)
        {
            // The terminal has gone. That must not end the command while the services are stopped.
        }
    }
}
