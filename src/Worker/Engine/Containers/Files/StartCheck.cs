using System.Collections.Immutable;
using Orchestrator.Linux;
using Orchestrator.Runtime.Launch;
using Orchestrator.Runtime.Spec;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Images.Unpack;

namespace Orchestrator.Worker.Engine.Containers.Files;

/// <summary>
/// Finds in an image's layers why a container will not start: its program or its user does not exist. A path below a mount may hold
/// anything at the start, so it is never a reason.
/// </summary>
/// <param name="layers">The topmost first.</param>
/// <param name="mountPoints">Without slashes at their ends.</param>
internal sealed class StartCheck(ImmutableArray<string> layers, IReadOnlySet<string> mountPoints)
{
    private const uint ExecuteBits = 0b001_001_001;

    private readonly LayeredView view = new(layers);

    /// <summary>Returns the message with which the start would fail; null if the layers show no reason.</summary>
    internal string? FindProblem(OciProcess process, string? user) => FindUserProblem(user) ?? FindProgramProblem(process);

    private string? FindProgramProblem(OciProcess process)
    {
        if (process.Args.IsEmpty)
            return null;
        var paths = ExecPlan.Candidates(process).Select(path => Path.Combine(process.Cwd, path)).ToList();
        if (paths.Exists(IsMounted))
            return null;
        var files = paths.Select(view.Find).OfType<ViewNode>().ToList();
        return files.Exists(file => file.Status.Kind == FileKind.Regular && (file.Status.Permissions & ExecuteBits) != 0)
            ? null
            : ExecPlan.Missing(process.Args[0], files.Count == 0 ? [] : [(Errno.EACCES, 0)], null).Message;
    }

    private string? FindUserProblem(string? user)
    {
        if (string.IsNullOrEmpty(user) || IsMounted("/etc/passwd") || IsMounted("/etc/group"))
            return null;
        try
        {
            ContainerUser.Find(layers, user, []);
            return null;
        }
        catch (InvalidContainerException unknown)
        {
            return unknown.Message;
        }
    }

    /// <summary>Links count on both sides: <c>/bin</c> may lead to a mounted <c>/usr/bin</c>, or be the mount's target.</summary>
    private bool IsMounted(string path)
    {
        string[] forms = [Path.GetFullPath(path), Path.GetFullPath("/" + view.Resolve(path))];
        return mountPoints.SelectMany(point => (string[])[point, view.Resolve(point)])
            .Any(point => Array.Exists(forms, form => (form + "/").StartsWith($"/{point}/", StringComparison.Ordinal)));
    }
}
