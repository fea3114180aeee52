using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Shared.Validation;

/// <summary>Validation of the names and options that go into a container's <c>/etc/hosts</c>, its resolv.conf or its DNS.</summary>
public static class ResolverValidation
{
    /// <summary>Refuses control characters: a line end would add a line to these files.</summary>
    public static IEnumerable<Problem> Check(string field, params IEnumerable<string?> values) => values.OfType<string>()
        .Where(value => value.Any(ControlCharacters.Includes))
        .Select(value => new Problem(
            field, $"'{ControlCharacters.Escape(value)}' must not contain a line end or another control character") { Item = value });
}
