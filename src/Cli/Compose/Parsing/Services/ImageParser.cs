using Orchestrator.Cli.Compose.Syntax;
using Orchestrator.Cli.Compose.Values;
using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Cli.Compose.Parsing.Services;

/// <summary>Parses the source of a service's image: the keys <c>image</c>, <c>build</c> and <c>pull_policy</c>.</summary>
/// <param name="service">The location of the service in the file.</param>
internal sealed class ImageParser(ParserContext context, SourceLocation service)
{
    private readonly ProblemList problems = context.Problems;

    internal (string? Image, ComposeBuild? Build, PullPolicy Pull) Read(MapReader body)
    {
        var (image, build, pull) = (Image(body), new BuildParser(context).Read(body), Pull(body));
        body.Take("extends"); // still there if the extended service was not found, which is already reported
        if (image is null && build is null && body.LocationOf("extends") is null && !body.IsRefused("image") && !body.IsRefused("build"))
        {
            if (body.LocationOf("image") is { } empty)
                problems.Add(empty, $"{body.Subject}.image is empty");
            else if (!body.Entries.Any(e => Spelling.Nearest(e.Key, ["image", "build"]) is { } near && near != e.Key))
                problems.Add(service, $"{body.Subject} has neither 'image' nor 'build'");
        }

        if (build is null && pull == PullPolicy.Build)
        {
            problems.Warn($"{body.LocationOf("pull_policy")}: {body.Subject}.pull_policy is 'build', but the service has no 'build': the image is used as it is");
            return (image, null, PullPolicy.Unspecified);
        }

        if (image is null || pull == PullPolicy.Build)
        {
            foreach (var blocker in build?.Blockers ?? [])
                problems.Add(blocker.At, blocker.Message);
        }

        return (image, build, pull);
    }

    private string? Image(MapReader body)
    {
        if (body.TextOrNumber("image") is not { } image || ImageReference.TryParse(image, out _, out var problem))
            return body.TextOrNumber("image");
        if (body.IsRefused("image"))
            return null;
        if (body.Take("image") is ScalarNode { Form: ScalarForm.Filled } filled)
        {
            // The deploy refuses such an image. Commands that only show the file work without its variables.
            problems.Warn($"{filled.At}: {body.Subject}.image: {problem}: is every variable in it set?");
            return image;
        }

        problems.Add(body.Take("image")!.At, $"{body.Subject}.image: {problem}");
        return null;
    }

    private static PullPolicy Pull(MapReader body)
    {
        body.Duration("pull_refresh_after"); // no effect: every deploy asks the registry
        return body.Parse("pull_policy", PullPolicies.Parse) ?? PullPolicy.Unspecified;
    }
}
