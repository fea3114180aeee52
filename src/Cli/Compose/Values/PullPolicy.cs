using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Cli.Compose.Values;

/// <summary>The source of a service's image when the stack is deployed: compose's <c>pull_policy</c>.</summary>
internal enum PullPolicy
{
    /// <summary>
    /// The deploy asks the registry for the tag's current image, unless the image was built on this host. This also satisfies <c>daily</c>
    /// and similar values.
    /// </summary>
    Unspecified,

    /// <summary>As <see cref="Unspecified"/>, but a failed lookup fails the deploy, and an existing image is not built again.</summary>
    Always,

    /// <summary>The deploy asks the registry only if neither the service nor this host has the image.</summary>
    Missing,

    /// <summary>The deploy never asks the registry: this host must have the image.</summary>
    Never,

    /// <summary>Every deploy builds the image.</summary>
    Build,
}

/// <summary>Parses the <c>pull_policy</c> of a Compose service.</summary>
internal static class PullPolicies
{
    private static readonly string[] Known = ["always", "never", "missing", "if_not_present", "build", "refresh", "daily", "weekly",
        "every_12h"];

    internal static Parsed<PullPolicy> Parse(string text)
    {
        switch (text)
        {
            case "always":
                return PullPolicy.Always;
            case "missing" or "if_not_present":
                return PullPolicy.Missing;
            case "never":
                return PullPolicy.Never;
            case "build":
                return PullPolicy.Build;
            case "refresh" or "daily" or "weekly":
                return PullPolicy.Unspecified;
            case ['e', 'v', 'e', 'r', 'y', '_', .. var after]:
                return GoDurations.Parse(after).Error is { } error ? Parsed<PullPolicy>.Not(error) : PullPolicy.Unspecified;
            default:
                var hint = Spelling.Nearest(text, Known) is { } near ? $" (did you mean '{near}'?)" : "";
                return Parsed<PullPolicy>.Not($"'{text}' is unknown: use one of {string.Join(", ", Known)}{hint}");
        }
    }
}
