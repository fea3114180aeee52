using System.Text;
using Orchestrator.Tests.Histories.Model;
using Orchestrator.Tests.Histories.Site;

namespace Orchestrator.Tests.Histories;

/// <summary>The stack <c>app</c> in a cluster of its own: a lab, or the simulation.</summary>
internal interface IStackDriver : IAsyncDisposable
{
    static TimeSpan Pause => TimeSpan.FromSeconds(2);

    /// <summary>The files and commands so far, with their outputs.</summary>
    StringBuilder Transcript { get; }

    /// <summary>Runs a command of orch that changes services. It may fail.</summary>
    Task<ShellResult> TryAsync(string line);

    Task<ShellResult> DeployAsync(Project project, string flags);

    /// <summary>Sets the stored variable <c>SECRET</c>.</summary>
    Task StoreSecretAsync(string value);

    /// <summary>Pushes another image of the database under the same tag. The registry is not away.</summary>
    Task MoveTagAsync(int number);

    /// <summary>The number of the stack's version; null if it has none.</summary>
    Task<int?> ReadNumberAsync();

    /// <summary>Waits for a container of the service; null if it gets none.</summary>
    Task<Observation?> ObserveAsync(string service);

    Task<string> DescribeProblemsAsync();

    /// <summary>Lets <see cref="Pause"/> pass.</summary>
    Task PauseAsync();

    Task WriteAsync(string service, string path, string content);

    /// <summary>The main process of <c>web</c> acts in the site's folder.</summary>
    Task ActAsync(FileAct act);

    /// <summary>Returns when the process is gone.</summary>
    Task CrashAsync(string service);

    Task CrashDaemonsAsync();

    Task SwitchRegistryAsync(bool isAway);

    /// <summary>The volume that the target's writer has there; null for any other kind of mount.</summary>
    Task<string?> FindVolumeAsync(string target);

    /// <summary>Tries to remove those of the volumes that are listed as dangling.</summary>
    Task RemoveDanglingAsync(IEnumerable<string> volumes);

    Task BackUpAsync(string volume);

    Task RestoreAsync(string volume);

    /// <summary>Cuts the power of the service's host when standbys have the present content of the volumes. Returns that host.</summary>
    Task<string> PowerOffAsync(string service, IEnumerable<string> copied);

    Task PowerOnAsync(string host);
}
