using System.Text;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Users;

namespace Orchestrator.Manager.State.Users;

/// <summary>
/// The volumes and images that services use. They have no owner in the state, so a name that only other stacks use counts as theirs, even
/// if it begins like one of the deployer's.
/// </summary>
internal sealed class UsedNames
{
    /// <summary>Stands for a number or an id in a volume's name. No stack's name has it, so it cannot complete one.</summary>
    private const char Varying = '#';

    private static readonly string[] VaryingFields = [".Task.Slot", ".Task.ID", ".Service.ID", ".Node.ID", ".Node.Hostname"];

    private readonly HashSet<(Use Kind, string Name, bool IsOwn)> uses = [];
    private readonly List<ImageReference> pinnedByOthers = [];

    internal UsedNames(ClusterState state, UserSpec user)
    {
        foreach (var service in state.Services.Values)
        {
            var (isOwn, template) = (user.Owns(service.Spec.Labels), service.Spec.TaskTemplate.WithPinnedImage());
            foreach (var mount in template.ContainerSpec?.Mounts ?? [])
                uses.Add((Use.Volume, Pattern(Expand(mount.Source ?? "", service.Spec.Name)), isOwn));
            if (!ImageReference.TryParse(template.ContainerSpec?.Image ?? "", out var image, out _))
                continue;
            uses.Add((Use.Image, image!.Repository, isOwn));
            if (isOwn || state.LoginOf(service) is not null)
                uses.Add((Use.Login, image.Repository, isOwn));
            if (!isOwn && image.Digest is not null)
                pinnedByOthers.Add(image);
        }
    }

    private enum Use
    {
        Volume,
        Image,
        Login,
    }

    /// <summary>Fills in the plain placeholders of a volume's or a host's name. Any other template stays as it is.</summary>
    internal static string Expand(string source, string service) => !source.Contains("{{", StringComparison.Ordinal)
        ? source
        : VaryingFields.Aggregate(
            source.Replace("{{ ", "{{", StringComparison.Ordinal).Replace(" }}", "}}", StringComparison.Ordinal)
                .Replace("{{.Service.Name}}", service, StringComparison.Ordinal)
                .Replace("{{.Task.Name}}", $"{service}.{Varying}", StringComparison.Ordinal),
            (text, name) => text.Replace("{{" + name + "}}", $"{Varying}", StringComparison.Ordinal));

    /// <param name="name">The result of <see cref="Expand"/>.</param>
    internal bool IsForeignVolume(string name) => IsForeign(Use.Volume, Pattern(name));

    internal bool IsForeignImage(ImageReference image) => IsForeign(Use.Image, image.Repository);

    /// <summary>Nodes keep an image that they pulled with another stack's login, and would run it without asking the registry.</summary>
    internal bool HasForeignLogin(ImageReference image) => IsForeign(Use.Login, image.Repository);

    /// <summary>The other names under which other stacks run the image's digest.</summary>
    internal IEnumerable<ImageReference> WithSameDigest(ImageReference image) =>
        pinnedByOthers.Where(other => other.Digest == image.Digest && other.Repository != image.Repository);

    /// <summary>Equal for <c>data_{{.Task.Slot}}</c> and <c>data_2</c>.</summary>
    private static string Pattern(string name)
    {
        var pattern = new StringBuilder(name.Length);
        foreach (var c in name)
        {
            var next = char.IsAsciiDigit(c) ? Varying : c;
            if (next != Varying || pattern.Length == 0 || pattern[^1] != Varying)
                pattern.Append(next);
        }

        return pattern.ToString();
    }

    private bool IsForeign(Use kind, string name) => uses.Contains((kind, name, false)) && !uses.Contains((kind, name, true));
}
