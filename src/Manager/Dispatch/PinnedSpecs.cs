using System.Runtime.CompilerServices;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Dispatch;

/// <summary>Writes a template's digest into the name of its image, where nodes of every release look for it.</summary>
internal sealed class PinnedSpecs
{
    /// <summary>Tasks share their template, so they share the result, too.</summary>
    private readonly ConditionalWeakTable<TaskSpec, TaskSpec> pinned = [];

    internal ServiceTask Pin(ServiceTask task) => task.Spec.ImageDigest is null ? task : task with
    {
        Spec = pinned.GetValue(task.Spec, static spec => spec.WithPinnedImage()),
    };
}
