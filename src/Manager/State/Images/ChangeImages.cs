using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Manager.State.Images;

/// <summary>The images of a change that is not stored yet.</summary>
/// <param name="FindLogin">Returns the user's login for an image's registry, or null.</param>
/// <param name="Admit">Called before the first pull. It throws if the cluster would refuse the change, or has a question.</param>
public sealed record ChangeImages(IReadOnlyList<ServiceSpec> Specs, Func<string, RegistryAuth?> FindLogin, Func<Task> Admit);
