using System.Text.Json;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json.Contracts;

namespace Orchestrator.Shared.Http.Json;

/// <summary>
/// Finds the members of a body that the model does not have. A member with an empty value (null, false, 0, "", [] or {}) asks for nothing
/// and is accepted: stock clients send many of them.
/// </summary>
public static class UnknownProperties
{
    /// <summary>The Engine API's description of a cluster volume shows these members one level too deep.</summary>
    private const string BesideAccessMode = "put it beside AccessMode, not into it, as Docker's own clients do";

    /// <summary>The alternatives to suggest, for members that people use.</summary>
    private static readonly Dictionary<string, string> Reasons = new(StringComparer.OrdinalIgnoreCase)
    {
        ["AccessibilityRequirements"] = BesideAccessMode, ["Availability"] = BesideAccessMode, ["CapacityRange"] = BesideAccessMode,
    };

    /// <summary>Every such member: how orch's own routes read their bodies.</summary>
    public static IReadOnlyList<Problem> Find(JsonElement body, JsonContract type) => Find(body, type, (_, _, _, _) => true);

    /// <summary>
    /// Only those that the Engine API has and orch lacks. Docker ignores members that its API does not have, and clients send their own.
    /// </summary>
    /// <param name="tolerated">Paths (members joined by dots) that may be dropped because they change nothing here; with <c>=JSON</c>, that
    /// value only.</param>
    public static IReadOnlyList<Problem> FindLacking(JsonElement body, JsonContract type, params string[] tolerated) =>
        Find(body, type, (owner, where, name, value) =>
        PropertyRules.For(owner, ApiVersion.Newest).Named.TryGetValue(name, out var shown) && value.GetRawText() != shown
            && !tolerated.Contains(where) && !tolerated.Contains($"{where}={value.GetRawText()}"));

    private static List<Problem> Find(JsonElement body, JsonContract type, Func<Type, string, string, JsonElement, bool> isRefused)
    {
        var problems = new List<Problem>();
        Walk(body, type, "", isRefused, problems);
        return problems;
    }

    private static void Walk(
        JsonElement value, JsonContract type, string path, Func<Type, string, string, JsonElement, bool> isRefused, List<Problem> problems)
    {
        if (value.ValueKind == JsonValueKind.Array && type is ListContract list)
        {
            var index = 0;
            foreach (var item in value.EnumerateArray())
                Walk(item, list.Item, $"{path}[{index++}]", isRefused, problems);
            return;
        }

        if (value.ValueKind != JsonValueKind.Object)
            return;
        if (type is MapContract map)
        {
            foreach (var member in value.EnumerateObject())
                Walk(member.Value, map.Item, Join(path, member.Name), isRefused, problems);
            return;
        }

        if (type is not ObjectContract record)
            return;
        foreach (var member in value.EnumerateObject())
        {
            var where = Join(path, member.Name);
            if (record.Find(member.Name) is { } known)
                Walk(member.Value, known.Contract, where, isRefused, problems);
            else if (!IsEmptyValue(member.Value) && isRefused(type.Type, where, member.Name, member.Value))
                problems.Add(new Problem(where, Reasons.GetValueOrDefault(member.Name, "orch does not support this yet; leave it out")));
        }
    }

    private static string Join(string path, string name) => path.Length == 0 ? name : $"{path}.{name}";

    private static bool IsEmptyValue(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Null or JsonValueKind.False => true,
        JsonValueKind.Number => value.TryGetDouble(out var number) && number == 0,
        JsonValueKind.String => value.ValueEquals(""),
        JsonValueKind.Array => value.EnumerateArray().All(IsEmptyValue),
        JsonValueKind.Object => value.EnumerateObject().All(m => IsEmptyValue(m.Value)),
        _ => false,
    };
}
