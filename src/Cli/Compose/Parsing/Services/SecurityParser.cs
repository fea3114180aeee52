using Orchestrator.Cli.Compose.Values;
using Orchestrator.Shared.Model;

namespace Orchestrator.Cli.Compose.Parsing.Services;

/// <summary>Parses the keys <c>security_opt</c>, <c>userns_mode</c>, <c>cap_add</c> and <c>cap_drop</c>.</summary>
internal static class SecurityParser
{
    /// <summary>Null when the file sets neither <c>security_opt</c> nor <c>userns_mode</c>.</summary>
    internal static Privileges? Read(MapReader body, ParserContext context)
    {
        var options = body.ScalarOrScalars("security_opt");
        var users = body.OneOf("userns_mode", "default", "host", "remap");
        var privileges = new Privileges { UserNamespace = users };
        foreach (var option in options)
        {
            var parsed = SecurityOptions.Add(privileges, option.Text, context.ReadText);
            if (parsed.Error is null)
                privileges = parsed.Value;
            else
                body.Problems.Add(option.At, $"{body.Subject}.security_opt: {parsed.Error}");
        }
        return options.Count == 0 && users is null ? null : privileges;
    }

    internal static List<string> Capabilities(MapReader body, string key) =>
        [.. body.Texts(key).Select(c => c.ToUpperInvariant())
            .Select(c => c == "ALL" || c.StartsWith("CAP_", StringComparison.Ordinal) ? c : "CAP_" + c)];
}
