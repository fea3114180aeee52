using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.ProjectFiles;

namespace Orchestrator.Manager.State.Replay;

/// <summary>
/// The paths of a node that Apply takes for data. Entries up to rules 12 took two more trees for the system's, and a template does not
/// say which rules have stored it. A deploy pins the writers of such a path by a group, which every release applies alike.
/// </summary>
internal static class AppliedPaths
{
    internal static IEnumerable<string> ListWritten(TaskSpec template) => NodePaths.Written(template).Where(IsData);

    internal static bool IsData(string path) =>
        !NodePaths.IsOfSystem(path) && ProjectPath.Below("/usr/src", path) is null && ProjectPath.Below("/var/lib/docker", path) is null;
}
