using System.Collections;
using System.Collections.Concurrent;
using System.Text;
using Microsoft.AspNetCore.Http;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Model.Json.Contracts;
using Orchestrator.Shared.Model.Problems;

namespace Orchestrator.Shared.Http.Json;

/// <summary>
/// The JSON of the Engine API's responses. Clients of Docker rely on members that the stored form of the model leaves out because they are
/// empty: <see cref="PropertyRules"/> says which. The stored form does not change.
/// </summary>
public static class ResponseJson
{
    /// <summary>By the version at which the rules change next, because each set of contracts takes memory.</summary>
    private static readonly ConcurrentDictionary<(ApiVersion Next, bool IsRedacted), JsonContext> Known = new();

    internal static byte[] Write<T>(T value, ApiVersion version, bool isRedacted = false) =>
        ModelJson.Context.Write(Contract(typeof(T), version, isRedacted), value);

    /// <summary>The contract of a response for the caller's version and role.</summary>
    internal static JsonType<T> For<T>(HttpContext http, ApiVersion version) =>
        new(ModelJson.Context, Contract(typeof(T), version, IsRedacted(http)));

    internal static bool IsRedacted(HttpContext http) =>
        http.Features.Get<ApiUser>()?.IsRedacted == true || http.Request.Headers.ContainsKey(ApiRequest.RedactHeader);

    internal static JsonContract Contract(Type type, ApiVersion version, bool isRedacted = false)
    {
        var next = PropertyRules.Changes.FirstOrDefault(change => version.CompareTo(change) < 0);
        return ModelJson.Contract(type, Known.GetOrAdd(
            (next, isRedacted),
            static (key, version) => new(ModelJson.Options, (owner, members) => Shape(owner, members, version, key.IsRedacted)), version));
    }

    private static void Shape(Type type, List<JsonMember> members, ApiVersion version, bool isRedacted)
    {
        var rules = PropertyRules.For(type, version);
        foreach (var member in members)
        {
            if (isRedacted && Confidential.Find(type, member) is { } hide)
                member.Replace((owner, value) => value is null ? null : hide(owner, value));
            if (rules.Nullable.Contains(member.Name))
                member.Omitted = Omitted.Null;
            else if (rules.Named.TryGetValue(member.Name, out var json))
                Apply(member, json);
            else if (rules.WritesAll && (!member.Type.IsValueType || member.Contract is NullableContract))
                Apply(member, Unset(member));
        }

        foreach (var (name, json) in rules.Named)
        {
            if (json is not null && !members.Exists(member => member.Name.Equals(name, StringComparison.OrdinalIgnoreCase)))
                members.Add(JsonMember.Constant(name, json));
        }
    }

    /// <param name="json">The JSON that is written for no value; null: nothing.</param>
    private static void Apply(JsonMember member, string? json)
    {
        if (json is null)
        {
            member.Replace(static (_, value) => IsEmpty(value) ? null : value);
            member.Omitted = Omitted.Null;
            return;
        }

        // Read when it is needed: the member's type can contain its owner, whose members are being made.
        var unset = new Lazy<object?>(() => member.Contract.Parse(Encoding.UTF8.GetBytes(json)));
        var emptyIsValue = member.Is(MemberFacts.Nullable); // an empty entrypoint is not the same as none
        member.Replace((_, value) => value is not null && (emptyIsValue || value is string || !IsEmpty(value)) ? value : unset.Value);
        member.Omitted = Omitted.Nothing;
    }

    private static string Unset(JsonMember member) =>
        member.Type == typeof(string) ? "\"\"" : member.Contract is MapContract ? "{}" : member.Is(MemberFacts.Collection) ? "[]" : "null";

    private static bool IsEmpty(object? value) => value switch
    {
        null or "" or false or 0 or 0L => true,
        TimeSpan time => time == TimeSpan.Zero,
        string => false,
        ICollection items => items.Count == 0,
        IEnumerable items => !items.Cast<object?>().Any(),
        _ => false,
    };
}
