using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Engine.Containers.Plan;

namespace Orchestrator.Worker.Engine.Containers;

/// <summary>Checks that the host paths that a container mounts exist when it starts.</summary>
internal static class BindSources
{
    /// <summary>
    /// Creates missing sources of <c>Binds</c> as directories. A missing source of <c>Mounts</c> is an error, with Docker's message.
    /// </summary>
    internal static void Check(HostConfig host, DockerSocket docker)
    {
        var problems = new List<Problem>();
        foreach (var source in MountPlan.Build(host, []).Sources)
        {
            if (Path.Exists(docker.Resolve(source.Path)))
                continue;
            // A directory at the path of its socket would keep Docker from starting.
            if (source.Create && !DockerSocket.IsNamedBy(source.Path))
                Directory.CreateDirectory(source.Path);
            else
                problems.Add(
                    new Problem(source.Where, $"invalid mount config for type \"bind\": bind source path does not exist: {source.Path}"));
        }

        if (problems.Count > 0)
            throw new InvalidContainerException(problems);
    }
}
