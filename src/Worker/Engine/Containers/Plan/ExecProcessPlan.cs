using Orchestrator.Runtime.Spec;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Worker.Engine.Containers.Plan;

/// <summary>The process of an exec. What the request leaves out is the same as in the container's own process.</summary>
internal static class ExecProcessPlan
{
    /// <summary>Finds all problems of a request.</summary>
    internal static void Check(ExecCreateRequest request, List<Problem> problems)
    {
        if (request.Cmd is [] or ["", ..])
            problems.Add(new Problem("Cmd", "No exec command specified"));
        if (!string.IsNullOrEmpty(request.WorkingDir) && !request.WorkingDir.StartsWith('/'))
            problems.Add(
                new Problem("WorkingDir", $"the working directory '{request.WorkingDir}' is invalid, it needs to be an absolute path"));
        foreach (var variable in request.Env.Where(v => v.Length == 0 || v[0] == '='))
            problems.Add(new Problem("Env", $"invalid environment variable: '{variable}'"));
        ConsoleSizes.Check(request.ConsoleSize, "ConsoleSize", problems);
    }

    /// <param name="container">The container's own process, but with the user of the request.</param>
    internal static OciProcess Build(
        ExecCreateRequest request, OciProcess container, ContainerConfig config, string hostname, string home) =>
        container with
    {
        Args = [.. request.Cmd],
        Env = EnvironmentPlan.Build(hostname, home, request.Tty, [.. config.Env, .. request.Env]),
        Cwd = string.IsNullOrEmpty(request.WorkingDir) ? container.Cwd : request.WorkingDir,
        Terminal = request.Tty,
        Capabilities = request.Privileged
            ? new OciCapabilities { Bounding = CapabilityNames.All, Effective = CapabilityNames.All, Permitted = CapabilityNames.All }
            : container.Capabilities,
    };
}
