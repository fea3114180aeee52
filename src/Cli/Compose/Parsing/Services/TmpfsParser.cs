using Orchestrator.Cli.Compose.Values;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Validation;

namespace Orchestrator.Cli.Compose.Parsing.Services;

/// <summary>Parses the key <c>tmpfs</c>: <c>PATH[:OPTION,…]</c>, with the options of <c>run --tmpfs</c>.</summary>
internal static class TmpfsParser
{
    internal static List<Mount> Read(MapReader body)
    {
        var mounts = new List<Mount>();
        foreach (var node in body.ScalarOrScalars("tmpfs"))
        {
            var colon = node.Text.IndexOf(':');
            var target = colon < 0 ? node.Text : node.Text[..colon];
            if (!target.StartsWith('/'))
            {
                body.Problems.Add(node.At, $"{body.Subject}.tmpfs: '{target}' is not an absolute path in the container");
                continue;
            }

            var (mount, errors) = With(new Mount { Type = "tmpfs", Target = target }, colon < 0 ? "" : node.Text[(colon + 1)..]);
            foreach (var error in errors)
                body.Problems.Add(node.At, $"{body.Subject}.tmpfs: {error}");
            mounts.Add(mount);
        }
        return mounts;
    }

    internal static (Mount Mount, List<string> Errors) With(Mount mount, string words)
    {
        var options = new TmpfsOptions();
        var others = new List<IReadOnlyList<string>>();
        var errors = new List<string>();
        foreach (var word in words.Split(',', StringSplitOptions.RemoveEmptyEntries))
        {
            string? error = null;
            if (word.StartsWith("size=", StringComparison.Ordinal) && !word.EndsWith('%'))
                (options, error) = ByteSizes.Parse(word[5..]) is var size ? (options with { SizeBytes = size.Value }, size.Error) : default;
            else if (word.StartsWith("mode=", StringComparison.Ordinal))
                (options, error) = FileModeParser.Octal(word[5..]) is var mode ? (options with { Mode = mode.Value }, mode.Error) : default;
            else if (word is "ro" or "rw")
                mount = mount with { ReadOnly = word == "ro" };
            else if ((error = TmpfsValidation.Problem(word)) is null)
                others.Add(word.Split('=', 2));
            if (error is not null)
                errors.Add(error);
        }
        if (others.Count > 0)
            options = options with { Options = others };
        return (options == new TmpfsOptions() ? mount : mount with { TmpfsOptions = options }, errors);
    }
}
